package io.omnipaxos.kubernetes;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** What the applications of one namespace have done. They append to one file, so it has the true order. */
record Journal(Path file) {

    static final String VARIABLE = "TEST_JOURNAL";
    static final String FILE = "journal.txt";

    enum Kind {
        /** The application has started. */
        READY,
        /** The leader's loop has made a step. The value is its fencing token. */
        STEP,
        /** The job has run. The value is its scheduled second. */
        JOB
    }

    record Entry(long millis, String host, Kind kind, long value) {}

    /** Called by the applications. */
    static void add(Kind kind, long value) {
        String line = System.currentTimeMillis() + " " + System.getenv("HOSTNAME") + " " + kind + " " + value + "\n";
        // Unlike a channel, a stream is not closed by an interrupt.
        try (FileOutputStream out = new FileOutputStream(System.getenv(VARIABLE), true)) {
            out.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    List<Entry> entries(Kind kind, long sinceMillis) {
        String text = Machine.read(file);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", -1))
                .map(words ->
                        new Entry(Long.parseLong(words[0]), words[1], Kind.valueOf(words[2]), Long.parseLong(words[3])))
                .filter(entry -> entry.kind == kind && entry.millis >= sinceMillis)
                .toList();
    }

    /** Waits for the first matching step of a leader since a time. */
    Entry awaitStep(long sinceMillis, Predicate<Entry> steps) {
        return Release.patiently("a leader in " + file)
                .until(
                        () -> entries(Kind.STEP, sinceMillis).stream()
                                .filter(steps)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the runs whose time has run before in the same workload, whose name is the start of its hosts' names. */
    List<Entry> repeatedJobs(UnaryOperator<String> workloads) {
        Set<String> times = ConcurrentHashMap.newKeySet();
        return entries(Kind.JOB, 0).stream()
                .filter(job -> !times.add(workloads.apply(job.host) + job.value))
                .toList();
    }

    long longestGap(long sinceMillis) {
        List<Entry> steps = entries(Kind.STEP, sinceMillis);
        return IntStream.range(0, steps.size())
                .mapToLong(index -> steps.get(index).millis - (index == 0 ? sinceMillis : steps.get(index - 1).millis))
                .max()
                .orElseThrow();
    }
}
