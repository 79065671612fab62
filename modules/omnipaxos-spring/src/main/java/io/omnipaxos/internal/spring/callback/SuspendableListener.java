package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds elections and changes back while the application is not ready for them, and passes on those that are still current
 * afterwards. The end of a leadership is passed on whenever its beginning was. Thread-safe.
 */
final class SuspendableListener {

    private final LeadershipListener target;
    private final BooleanSupplier suspended;

    /** Held while the target is called, so that a held event cannot overtake a later one. */
    private final ReentrantLock delivery = new ReentrantLock();

    // guarded by this
    private @Nullable Tenure heldTenure;
    private @Nullable LeaderChange heldChange;

    SuspendableListener(LeadershipListener target, BooleanSupplier suspended) {
        this.target = target;
        this.suspended = suspended;
    }

    void elected(Tenure tenure) {
        inTurn(() -> {
            deliverHeld();
            synchronized (this) {
                heldTenure = tenure;
            }
            deliverHeld();
        });
    }

    void revoked(Tenure tenure, String reason) {
        inTurn(() -> {
            synchronized (this) {
                if (tenure.equals(heldTenure)) {
                    heldTenure = null;
                    return;
                }
            }
            target.revoked(tenure, reason);
        });
    }

    void changed(LeaderChange change) {
        inTurn(() -> {
            synchronized (this) {
                heldChange = change;
            }
            deliverHeld();
        });
    }

    /** Forgets the change that an earlier node has reported. */
    synchronized void discardChange() {
        heldChange = null;
    }

    /** Called after the suspension has ended. Does not wait for the target. */
    synchronized void resume(Executor executor) {
        if (heldTenure != null || heldChange != null) {
            executor.execute(() -> inTurn(this::deliverHeld));
        }
    }

    private void deliverHeld() {
        Tenure tenure;
        LeaderChange change;
        synchronized (this) {
            if (suspended.getAsBoolean()) {
                return;
            }
            tenure = heldTenure;
            change = heldChange;
            heldTenure = null;
            heldChange = null;
        }
        if (tenure != null) {
            target.elected(tenure);
        }
        if (change != null) {
            target.changed(change);
        }
    }

    private void inTurn(Runnable task) {
        delivery.lock();
        try {
            task.run();
        } finally {
            delivery.unlock();
        }
    }
}
