package io.omnipaxos.internal.support.concurrent;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A period in which a thread keeps some values of its {@code WorkContext} to itself. A context that it captures meanwhile lacks
 * them wherever it is bound, except on that thread within the period. This holds for every way of passing a context on.
 */
public final class Confinement {

    private static final ThreadLocal<@Nullable Confinement> INNERMOST = new ThreadLocal<>();

    /** The period in which the calling thread's task was submitted. */
    private static final ThreadLocal<@Nullable Confinement> OF_SUBMITTER = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();
    private final @Nullable Confinement outer = current();
    private final List<Object> values;
    private final BooleanSupplier hasEnded;

    private Confinement(List<Object> values, BooleanSupplier hasEnded) {
        this.values = List.copyOf(values);
        this.hasEnded = hasEnded;
    }

    /**
     * Begins a period on the calling thread. Its values replace those of an enclosing period until it ends.
     *
     * @param hasEnded is asked only on this thread, and remains true once it is
     */
    public static void begin(List<Object> values, BooleanSupplier hasEnded) {
        INNERMOST.set(new Confinement(values, hasEnded));
    }

    /** Returns the calling thread's period, or null. Forgets those that have ended. */
    public static @Nullable Confinement current() {
        Confinement innermost = INNERMOST.get();
        while (innermost != null && innermost.hasEnded.getAsBoolean()) {
            innermost = innermost.outer;
            INNERMOST.set(innermost);
        }
        return innermost;
    }

    /** Returns whether the calling thread now keeps this value to itself. */
    public static boolean isConfined(Object value) {
        Confinement current = current();
        return current != null && current.covers(value);
    }

    /** Returns whether the submitter of the calling thread's task has kept such a value to itself. */
    public static boolean wasWithheld(Predicate<Object> filter) {
        Confinement ofSubmitter = OF_SUBMITTER.get();
        return ofSubmitter != null && ofSubmitter.values.stream().anyMatch(filter);
    }

    /** Returns whether the calling thread is within this period. */
    public boolean isHere() {
        return thread.equals(Thread.currentThread()) && !hasEnded.getAsBoolean();
    }

    /** Compares by identity, because a later call may bring an equal value. */
    @SuppressWarnings("ReferenceEquality")
    public boolean covers(Object value) {
        return values.stream().anyMatch(own -> own == value);
    }

    /** Notes that the calling thread runs a task from this period, and returns the action that ends the task. */
    public Runnable beginTask() {
        Confinement before = OF_SUBMITTER.get();
        OF_SUBMITTER.set(this);
        return () -> OF_SUBMITTER.set(before);
    }
}
