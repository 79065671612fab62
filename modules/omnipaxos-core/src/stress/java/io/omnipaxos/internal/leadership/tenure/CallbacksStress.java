package io.omnipaxos.internal.leadership.tenure;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/** The loop tells, and the thread for callbacks is at it meanwhile. */
public final class CallbacksStress {

    private static final Ballot BALLOT = new Ballot(1, 1, 0, 1);

    private CallbacksStress() {}

    @JCStressTest
    @Outcome(id = "e1 r1 e2 r2", expect = ACCEPTABLE, desc = "in order, elected and revoked in turns")
    @Outcome(expect = FORBIDDEN, desc = "out of order, or something twice or not at all")
    @State
    public static class TwoTenures implements LeadershipListener {

        private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
        private final LeadershipLog log = new LeadershipLog("");
        private final CallbackQueue queue = new CallbackQueue(waiting::add, tick -> {}, Duration.ZERO, log, null);
        private final Listeners listeners = new Listeners(log);
        private final StringBuilder told = new StringBuilder();

        @Actor
        public void loop() {
            listeners.add(this, null);
            listeners.elected(queue, new Tenure(BALLOT, 1));
            // A planned end, and the lost lease that follows it.
            listeners.revoked(queue, "handed over");
            listeners.revoked(queue, "lost");
            listeners.elected(queue, new Tenure(BALLOT, 2));
            listeners.revoked(queue, "stopped");
        }

        @Actor
        public void call() {
            for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
                next.run();
            }
        }

        @Arbiter
        public void look(L_Result result) {
            call();
            result.r1 = told.toString().trim();
        }

        @Override
        public void elected(Tenure tenure) {
            told.append("e").append(tenure.fencingToken()).append(' ');
        }

        @Override
        public void revoked(Tenure tenure, String reason) {
            told.append("r").append(tenure.fencingToken()).append(' ');
        }

        @Override
        public void changed(LeaderChange change) {
            throw new AssertionError("nobody said so");
        }
    }
}
