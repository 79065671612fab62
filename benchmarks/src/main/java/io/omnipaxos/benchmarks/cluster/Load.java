package io.omnipaxos.benchmarks.cluster;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** A client that keeps so many commands under way, and how long each takes. */
final class Load {

    private static final int LONGEST_MICROS = 10_000_000;

    private final Member member;
    private final int outstanding;
    private final int bytes;
    private final AtomicLongArray latencies = new AtomicLongArray(LONGEST_MICROS + 1);
    private final AtomicLong failed = new AtomicLong();

    /**
     * @param outstanding how many commands are under way at a time
     * @param bytes of each command
     */
    Load(Member member, int outstanding, int bytes) {
        this.member = member;
        this.outstanding = outstanding;
        this.bytes = bytes;
    }

    /** Runs for so long, and waits for what is under way then. */
    Result run(long nanos) throws InterruptedException {
        Semaphore free = new Semaphore(outstanding);
        long start = System.nanoTime();
        while (System.nanoTime() - start < nanos) {
            free.acquire();
            long sent = System.nanoTime();
            var _ = member.append(new byte[bytes]).whenComplete((done, failure) -> {
                if (failure == null) {
                    latencies.incrementAndGet((int) Math.min(LONGEST_MICROS, (System.nanoTime() - sent) / 1000));
                } else {
                    failed.incrementAndGet();
                }
                free.release();
            });
        }
        free.acquire(outstanding);
        return result(System.nanoTime() - start);
    }

    private Result result(long nanos) {
        long count = 0;
        for (int micros = 0; micros <= LONGEST_MICROS; micros++) {
            count += latencies.get(micros);
        }
        return new Result(count, failed.get(), nanos, quantile(count, 0.5), quantile(count, 0.99), 0, 0);
    }

    private long quantile(long count, double share) {
        long left = (long) Math.ceil(count * share);
        int micros = 0;
        while (micros < LONGEST_MICROS && left > latencies.get(micros)) {
            left -= latencies.get(micros);
            micros++;
        }
        return micros;
    }
}
