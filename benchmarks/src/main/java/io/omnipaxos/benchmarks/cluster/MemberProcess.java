package io.omnipaxos.benchmarks.cluster;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** One node in a process of its own, told on standard input what to do. Answers begin with a mark, as libraries log there too. */
public final class MemberProcess {

    static final String MARK = "@ ";

    private static final int MAX_ATTEMPTS = 6000;

    private final Member member;

    private MemberProcess(Member member) {
        this.member = member;
    }

    /** Arguments: library, place, ports with commas, whether durable, directory. */
    public static void main(String[] arguments) throws Exception {
        MemberSettings settings = new MemberSettings(
                Integer.parseInt(arguments[1]),
                Arrays.stream(arguments[2].split(",", -1)).map(Integer::valueOf).toList(),
                Boolean.parseBoolean(arguments[3]),
                Path.of(arguments[4]));
        try (Member member = Library.of(arguments[0]).start(settings)) {
            new MemberProcess(member).answer();
        }
        System.exit(0);
    }

    private void answer() throws IOException, InterruptedException {
        System.out.println(MARK + "started");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ", -1);
            Object answer = switch (words[0]) {
                case "leads" -> member.isLeader();
                case "commit" -> commit();
                case "cpu" -> cpuNanos();
                case "load" -> load(Integer.parseInt(words[1]), Integer.parseInt(words[2]), Long.parseLong(words[3]));
                case "gap" -> gapMillis(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
                case "until" -> awaitLeader(Boolean.parseBoolean(words[1]), Integer.parseInt(words[2]));
                case "locks" ->
                    LockLoad.run(
                            member,
                            Integer.parseInt(words[1]),
                            words[2],
                            Boolean.parseBoolean(words[3]),
                            Long.parseLong(words[4]));
                case "declare" -> member.resources().declare(Integer.parseInt(words[1]));
                case "held" -> member.resources().namesHeld();
                case "hold" -> member.resources().hold(Integer.parseInt(words[1]));
                case "heap" -> heapBytes();
                default -> throw new IllegalArgumentException(line);
            };
            System.out.println(MARK + answer);
        }
    }

    private Result load(int outstanding, int bytes, long seconds) throws InterruptedException {
        long before = allocatedBytes();
        Result result = new Load(member, outstanding, bytes).run(TimeUnit.SECONDS.toNanos(seconds));
        return result.withCosts(0, allocatedBytes() - before);
    }

    /** Sends a command every 10 ms until one is committed, and returns their number. */
    private int commit() throws InterruptedException {
        CountDownLatch committed = new CountDownLatch(1);
        for (int sent = 1; sent <= MAX_ATTEMPTS; sent++) {
            var _ = member.append(new byte[1]).thenRun(committed::countDown);
            if (committed.await(10, TimeUnit.MILLISECONDS)) {
                return sent;
            }
        }
        throw new IllegalStateException("No command was committed");
    }

    /** The longest time between two commands that were committed one after the other, without those of the warm-up. */
    private long gapMillis(int warmUpSeconds, int seconds) throws InterruptedException {
        var _ = gapMillis(TimeUnit.SECONDS.toNanos(warmUpSeconds));
        return gapMillis(TimeUnit.SECONDS.toNanos(seconds));
    }

    private long gapMillis(long nanos) throws InterruptedException {
        long begin = System.nanoTime();
        long longest = 0;
        long last = begin;
        while (last - begin < nanos) {
            try {
                var _ = member.append(new byte[1]).get();
                longest = Math.max(longest, System.nanoTime() - last);
                last = System.nanoTime();
            } catch (ExecutionException refused) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(longest);
    }

    /** Returns the time in milliseconds at which this node began or ceased to lead, or {@link Long#MAX_VALUE}. */
    private long awaitLeader(boolean leads, int seconds) throws InterruptedException {
        long begin = System.nanoTime();
        while (member.isLeader() != leads) {
            if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(seconds)) {
                return Long.MAX_VALUE;
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
        return System.currentTimeMillis();
    }

    private static long heapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long cpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }

    private static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                .filter(bytes -> bytes > 0)
                .sum();
    }
}
