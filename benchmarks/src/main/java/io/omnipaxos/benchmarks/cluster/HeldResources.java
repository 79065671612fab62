package io.omnipaxos.benchmarks.cluster;

import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.util.stream.IntStream;

/** The names that a node has declared and the locks that it holds, for {@link NamesBenchmark}. */
final class HeldResources {

    private static final int BATCH = 1000;

    private final Leaderships leaderships;
    private final FencedLocks locks;
    private int held;

    HeldResources(Leaderships leaderships, FencedLocks locks) {
        this.leaderships = leaderships;
        this.locks = locks;
    }

    int declare(int count) {
        IntStream.range(0, count).forEach(number -> leaderships.get("name-" + number));
        return count;
    }

    long namesHeld() {
        return leaderships.status().stream().filter(NameStatus::leader).count();
    }

    /** Acquires locks until this many are held. */
    int hold(int count) {
        for (; held < count; held += BATCH) {
            IntStream.range(held, held + BATCH)
                    .mapToObj(number -> locks.acquire("order-" + number, Duration.ofMinutes(1)))
                    .toList()
                    .forEach(lock -> {
                        var _ = lock.join().orElseThrow();
                    });
        }
        return held;
    }
}
