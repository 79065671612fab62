package io.omnipaxos.internal.jobs.runtime;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what a run has thrown for its record: the outermost exception that says something, and the root cause. */
public final class FailureText {

    /** In code points. */
    static final int MAX_LENGTH = 300;

    private static final int MIN_OUTER_LENGTH = 100;
    private static final int MAX_DEPTH = 100;
    private static final int MAX_FRAMES = 3;
    private static final int MAX_FRAMES_LENGTH = 160;

    /** Two segments of a package name identify its organization, or three if the first two are shared. */
    private static final Pattern ORGANIZATION =
            Pattern.compile("(\\w+\\.git(hub|lab)\\.|io\\.omnipaxos\\.|org\\.springframework\\.|[^.]+\\.)?([^.]+\\.)?");

    static final String SEPARATOR = "; caused by ";

    private FailureText() {}

    public static String of(Throwable failure) {
        return describe(chain(failure), MAX_LENGTH);
    }

    /**
     * Returns the {@link RunError} of a run as its record stores it. The trace id takes its room from the description, because unlike the
     * frames it differs for each run, and so cannot be compressed in memory.
     *
     * @param owner the class of the job's code
     */
    static String ofRun(Throwable failure, Class<?> owner, @Nullable String traceId) {
        List<Throwable> chain = chain(failure);
        String description = describe(chain, MAX_LENGTH - (traceId == null ? 0 : traceId.length()));
        return new RunError(description, frames(chain, owner), traceId).stored();
    }

    /** Takes them from the innermost exception that has any. */
    private static List<String> frames(List<Throwable> chain, Class<?> owner) {
        Matcher organization = ORGANIZATION.matcher(owner.getName());
        String prefix = organization.lookingAt() ? organization.group() : "";
        List<String> frames = new ArrayList<>();
        for (int i = chain.size() - 1; i >= 0 && frames.isEmpty(); i--) {
            stack(chain.get(i))
                    .filter(frame -> isOwn(frame.getClassName(), prefix))
                    .limit(MAX_FRAMES)
                    .forEach(frame -> frames.add(shorten(text(frame), MAX_FRAMES_LENGTH)));
        }
        while (length(String.join("", frames)) > MAX_FRAMES_LENGTH) {
            frames.removeLast();
        }
        return frames;
    }

    private static Stream<StackTraceElement> stack(Throwable failure) {
        try {
            return List.of(failure.getStackTrace()).stream();
        } catch (Throwable broken) {
            return Stream.empty();
        }
    }

    /** Generated classes, such as proxies, have no source to look at. */
    private static boolean isOwn(String type, String prefix) {
        return (prefix.isEmpty() ? !type.contains(".") : type.startsWith(prefix))
                && !type.startsWith("java.")
                && !type.contains("$$");
    }

    private static String text(StackTraceElement frame) {
        String type = frame.getClassName();
        return new StackTraceElement(
                        type.substring(type.lastIndexOf('.') + 1),
                        frame.getMethodName(),
                        frame.getFileName(),
                        frame.getLineNumber())
                .toString();
    }

    private static String describe(List<Throwable> chain, int limit) {
        int last = chain.size() - 1;
        int first = 0;
        while (first < last && onlyWraps(chain.get(first), chain.get(first + 1))) {
            first++;
        }
        String root = text(chain.get(last));
        if (first == last) {
            return shorten(root, limit);
        }
        int available = limit - SEPARATOR.length();
        String outer = shorten(text(chain.get(first)), Math.max(MIN_OUTER_LENGTH, available - length(root)));
        return outer + SEPARATOR + shorten(root, available - length(outer));
    }

    /**
     * Returns an exception for the log. If a message has a line break, which could forge a line of the log, that is a copy with escaped
     * messages and without suppressed exceptions.
     */
    public static Throwable printable(Throwable failure) {
        List<Throwable> chain = chain(failure);
        if (chain.stream()
                .flatMap(link -> Stream.concat(
                        Stream.of(link), Stream.of(link.getSuppressed()).flatMap(other -> chain(other).stream())))
                .map(FailureText::text)
                .allMatch(text -> text.equals(KeyText.printable(text)))) {
            return failure;
        }
        Throwable copy = null;
        for (Throwable cause : chain.reversed()) {
            copy = new Throwable(KeyText.printable(text(cause)), copy);
            copy.setStackTrace(stack(cause).toArray(StackTraceElement[]::new));
        }
        return Objects.requireNonNull(copy);
    }

    /** The exception and its causes. Causes can form a cycle, and {@code getCause} can be overridden. */
    @SuppressWarnings("ReferenceEquality")
    private static List<Throwable> chain(Throwable failure) {
        List<Throwable> chain = new ArrayList<>(List.of(failure));
        try {
            while (chain.size() < MAX_DEPTH) {
                Throwable cause = chain.getLast().getCause();
                if (cause == null || chain.stream().anyMatch(seen -> seen == cause)) {
                    break;
                }
                chain.add(cause);
            }
        } catch (Throwable broken) {
            // The chain ends with the exception that cannot tell its cause.
        }
        return chain;
    }

    private static boolean onlyWraps(Throwable outer, Throwable cause) {
        return outer instanceof UndeclaredThrowableException
                || outer instanceof InvocationTargetException
                || ((outer instanceof CompletionException || outer instanceof ExecutionException)
                        && text(outer).equals(outer.getClass().getName()))
                || text(outer).equals(outer.getClass().getName() + ": " + text(cause));
    }

    private static String text(Throwable failure) {
        try {
            String text = failure.toString();
            return text != null ? text : failure.getClass().getName();
        } catch (Throwable broken) {
            return failure.getClass().getName();
        }
    }

    private static String shorten(String text, int limit) {
        return length(text) <= limit ? text : text.substring(0, text.offsetByCodePoints(0, limit));
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
