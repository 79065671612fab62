package io.omnipaxos.benchmarks.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts how often the threads of some processes have blocked: their voluntary context switches. Counts nothing outside Linux. */
final class WakeUps {

    private static final String FIELD = "voluntary_ctxt_switches:";

    private final List<Long> processes;
    private final Map<File, Long> initial;

    WakeUps(List<Long> processes) {
        this.processes = processes;
        this.initial = read();
    }

    /** Returns the wake-ups since construction, without those of threads that have ended. */
    long count() {
        return read().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - initial.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }

    private Map<File, Long> read() {
        return processes.stream()
                .flatMap(process -> Stream.ofNullable(new File("/proc/" + process + "/task").listFiles()))
                .flatMap(Arrays::stream)
                .collect(Collectors.toMap(thread -> thread, WakeUps::read));
    }

    private static long read(File thread) {
        try {
            return Files.readAllLines(thread.toPath().resolve("status")).stream()
                    .filter(line -> line.startsWith(FIELD))
                    .mapToLong(line ->
                            Long.parseLong(line.substring(FIELD.length()).strip()))
                    .sum();
        } catch (IOException ended) {
            return 0;
        }
    }
}
