package io.omnipaxos.internal.spring.candidacy;

import io.omnipaxos.internal.spring.candidacy.StandbyRecords.Entry;
import io.omnipaxos.internal.spring.candidacy.StandbyRecords.State;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Confirms the standby of this node, and reports whether its work has left. Not thread-safe. */
public final class StandbyWatch {

    private static final Logger LOG = LoggerFactory.getLogger(StandbyWatch.class);

    private final StandbyRecords records;
    private final BooleanSupplier hasWork;
    private CompletableFuture<?> write = CompletableFuture.completedFuture(null);
    private boolean standby;
    private boolean idleBefore;
    private State state = State.WORKING;

    public StandbyWatch(StandbyRecords records, BooleanSupplier hasWork) {
        this.records = records;
        this.hasWork = hasWork;
    }

    StandbyRecords records() {
        return records;
    }

    /** Called in each interval of {@link StepAside}. Returns whether this node is on standby. */
    boolean check() {
        Entry own = records.own();
        if (standby != (own != null)) {
            standby = own != null;
            idleBefore = false;
            state = State.WORKING;
            LOG.info(
                    standby ? "This node is on standby, and hands over its work" : "This node is no longer on standby");
        }
        if (own != null) {
            // Two checks must agree, because a name can still arrive until the others know of the standby.
            boolean idle = !hasWork.getAsBoolean();
            change(idle && idleBefore ? State.IDLE : State.WORKING);
            idleBefore = idle;
            if (own.state() != state && write.isDone()) {
                write = records.report(own, state);
            }
        }
        return standby;
    }

    private void change(State next) {
        if (next == State.IDLE && state != next) {
            LOG.info("This node is on standby, and its work has left");
        } else if (state != next) {
            LOG.warn(
                    "This node takes over work although it is on standby, because no other node is a candidate for it");
        }
        state = next;
    }
}
