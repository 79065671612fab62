package io.omnipaxos.internal.spring.node;

import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Until a node has known its first leader, work may wait for it, up to a limit that counts from the start. Safe for use by
 * any thread.
 */
final class FirstLeader {

    private static final Duration PAUSE = Duration.ofMillis(5);

    private final BooleanSupplier isLeaderKnown;

    /** The names that have had a holder since the start. The cluster's leadership has the empty name. */
    private final Set<String> led = ConcurrentHashMap.newKeySet();

    private volatile boolean awaited;
    private volatile long begin;

    /** The thread that has started the node and has yet to let it stand: it would wait for itself. */
    private volatile @Nullable Thread starting;

    /**
     * Waits for nobody before the start.
     *
     * @param isLeaderKnown asked again and again while somebody waits
     */
    FirstLeader(BooleanSupplier isLeaderKnown) {
        this.isLeaderKnown = isLeaderKnown;
    }

    /** The calling thread is about to start the node. */
    void starting() {
        starting = Thread.currentThread();
        begin = System.nanoTime();
        led.clear();
        awaited = true;
    }

    /** The node stands for election: from now on it may take all the time. */
    void standing() {
        begin = System.nanoTime();
        starting = null;
    }

    /** Nobody has to wait any more. */
    void end() {
        awaited = false;
    }

    /** Returns once a leader is known, the time is up or the calling thread is interrupted. */
    void await(Duration patience) {
        await(patience, "", isLeaderKnown);
    }

    /** Waits in the same way for the first holder of a name. */
    void await(Duration patience, String name, BooleanSupplier isKnown) {
        if (Thread.currentThread() == starting) {
            return;
        }
        while (awaited && !led.contains(name) && !ClusterWaits.mustAbort()) {
            if (isKnown.getAsBoolean() || System.nanoTime() - begin > patience.toNanos()) {
                led.add(name);
                return;
            }
            try {
                Thread.sleep(PAUSE.toMillis());
            } catch (InterruptedException ending) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
