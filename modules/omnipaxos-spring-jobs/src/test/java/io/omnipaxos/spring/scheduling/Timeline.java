package io.omnipaxos.spring.scheduling;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Events in virtual time. Code that blocks runs on a {@link Fiber}: a real thread that proceeds only while all others wait, so the order
 * of all steps follows from the seed.
 */
final class Timeline implements AutoCloseable {

    static final long START = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    private static final int MAX_EVENTS = 1_000_000;

    final Random random;
    final List<Line> transcript = new ArrayList<>();
    long now = START;

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::number));
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "simulated");
        thread.setDaemon(true);
        return thread;
    });
    private final Semaphore yielded = new Semaphore(0);
    private final Set<Fiber> fibers = new LinkedHashSet<>();
    private long lastNumber;
    private Fiber current;
    private String violation;
    private boolean closed;

    record Line(long time, List<Object> parts) {

        private static final Pattern TIME = Pattern.compile("\\b1\\d{12}\\b");

        /** Shows each time in seconds since the start. */
        @Override
        public String toString() {
            String line = time + " " + parts.stream().map(String::valueOf).collect(Collectors.joining(" "));
            return TIME.matcher(line).replaceAll(found -> text(Long.parseLong(found.group())));
        }
    }

    private record Event(long time, long number, Runnable action) {}

    Timeline(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    void after(long millis, Runnable action) {
        events.add(new Event(now + Math.max(0, millis), ++lastNumber, action));
    }

    /** Ends at the first violation. */
    void pass(long millis) {
        long end = now + millis;
        while (violation == null && !events.isEmpty() && events.peek().time() <= end) {
            Event event = events.remove();
            now = event.time();
            event.action().run();
            check(lastNumber < MAX_EVENTS, "steps without end");
        }
        if (violation != null) {
            throw new AssertionError(violation);
        }
        now = end;
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    long oneOf(long... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** @param parts immutable; only a transcript that is read turns them into text */
    void note(Object... parts) {
        transcript.add(new Line(now, List.of(parts)));
    }

    /** Does not throw, because the code under test would catch that. */
    void check(boolean holds, String otherwise, Object... details) {
        if (!holds && violation == null) {
            violation = otherwise + " " + List.of(details);
            note("VIOLATION: " + violation);
        }
    }

    static String text(long time) {
        return String.valueOf((time - START) / 1000.0);
    }

    /** Returns when the task has ended or blocks. */
    void start(Runnable task) {
        Fiber fiber = new Fiber();
        fibers.add(fiber);
        threads.execute(() -> {
            fiber.resumed.acquireUninterruptibly();
            try {
                task.run();
            } catch (Throwable failure) {
                check(closed, "a thread has failed", failure, List.of(failure.getStackTrace()));
            } finally {
                fibers.remove(fiber);
                yielded.release();
            }
        });
        fiber.resume();
    }

    Fiber current() {
        return current;
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(fibers).forEach(Fiber::resume);
        threads.shutdown();
    }

    final class Fiber {

        private final Semaphore resumed = new Semaphore(0);

        void resume() {
            current = this;
            resumed.release();
            try {
                check(yielded.tryAcquire(30, TimeUnit.SECONDS), "a thread waits for an answer that does not come");
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
        }

        void park() {
            yielded.release();
            resumed.acquireUninterruptibly();
            if (closed) {
                throw new IllegalStateException("the simulation has ended");
            }
        }
    }
}
