package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import io.omnipaxos.replica.Input;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The premises from which it follows that leases do not overlap:
 *
 * <ul>
 *   <li>A lease ends before the grants of a write quorum that its holder has received, even if from now on the holder's clock is as
 *       slow as the drift bound allows, and the other clocks have been as fast.
 *   <li>A node promises no other ballot of the configuration while its grant lasts, unless the leader has released its ballot.
 *   <li>The stored restart wait covers what remains of each grant.
 *   <li>A leader holds no lease once it has released its ballot or promised another.
 * </ul>
 */
final class Grants implements Observer {

    /** The resolution of the wall clock. */
    private static final long MILLISECOND = 1_000_000;

    private enum Stage {
        REQUESTED,
        SENT,
        RECEIVED
    }

    /**
     * @param endOnOwnClock when it ends on the follower's monotonic clock
     * @param earliestEnd the true time at which it ends if that clock is fast
     */
    private record Grant(long follower, Ballot ballot, long round, long endOnOwnClock, long earliestEnd, Stage stage) {

        Grant at(Stage next) {
            return new Grant(follower, ballot, round, endOnOwnClock, earliestEnd, next);
        }

        boolean binds(Node node) {
            return follower == node.pid()
                    && stage != Stage.REQUESTED
                    && node.now().nanos() < endOnOwnClock;
        }
    }

    private final Cluster cluster;
    private final List<Grant> grants = new ArrayList<>();
    private final List<Ballot> released = new ArrayList<>();
    private @Nullable Lease lastChecked;

    Grants(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void stepping(Node node, List<Input> inputs) {
        for (Input input : inputs) {
            if (input instanceof Input.Received received) {
                receive(node, received.envelope(), received.at());
            }
        }
    }

    private void receive(Node node, Envelope envelope, ClockReading at) {
        if (envelope.message() instanceof LeaseMessage.LeaderHeartbeat heartbeat) {
            long nanos = heartbeat.leaseNanos();
            long earliestEnd = cluster.now() + nanos * 100 / (100 + Setup.DRIFT_PERCENT);
            grants.add(new Grant(
                    node.pid(),
                    heartbeat.ballot(),
                    heartbeat.round(),
                    at.nanos() + nanos,
                    earliestEnd,
                    Stage.REQUESTED));
        } else if (envelope.message() instanceof LeaseMessage.HeartbeatAnswer answer && answer.granted()) {
            move(envelope.from(), answer, Stage.SENT, Stage.RECEIVED);
        }
    }

    @Override
    public void sent(Node node, Envelope envelope) {
        Message message = envelope.message();
        if (message instanceof LeaseMessage.HeartbeatAnswer answer && answer.granted()) {
            Grant grant = move(node.pid(), answer, Stage.REQUESTED, Stage.SENT);
            if (grant != null) {
                requireRestartWait(node, grant);
            }
        } else if (message instanceof LeaseMessage.Released release) {
            release(node, release.ballot());
        } else if (message instanceof ReplicationMessage.Prepare prepare) {
            release(node, prepare.released());
        }
    }

    /** Returns the grant at its next stage, or null if it has ended. */
    private @Nullable Grant move(long follower, LeaseMessage.HeartbeatAnswer answer, Stage from, Stage to) {
        for (int position = 0; position < grants.size(); position++) {
            Grant grant = grants.get(position);
            if (grant.round() == answer.round()
                    && grant.follower() == follower
                    && grant.stage() == from
                    && grant.ballot().equals(answer.ballot())) {
                grants.set(position, grant.at(to));
                return grants.get(position);
            }
        }
        return null;
    }

    private void release(Node sender, Ballot ballot) {
        if (ballot.pid() == sender.pid() && !released.contains(ballot)) {
            released.add(ballot);
            requireBacking(sender);
        }
    }

    @Override
    public void stepped(Node node, Effects effects) {
        Ballot promise = effects.persist().promise();
        if (promise != null) {
            requireOpenGate(node, promise);
        }
        if (effects.lease() != null && effects.lease() != lastChecked) {
            lastChecked = effects.lease();
            requireBacking(node);
        }
    }

    @Override
    public void written(Node node, WriteBatch batch) {
        if (batch.largestGrantNanos() != null) {
            grants.forEach(grant -> requireRestartWait(node, grant));
        }
    }

    @Override
    public void ticking() {
        for (Node node : cluster.nodes()) {
            long pid = node.pid();
            long now = node.now().nanos();
            grants.removeIf(grant -> grant.follower() == pid && grant.endOnOwnClock() <= now);
            requireBacking(node);
        }
    }

    private void requireOpenGate(Node node, Ballot promise) {
        Lease lease = node.validLease();
        if (lease != null && !lease.ballot().equals(promise)) {
            throw new Violation("Broken grant: " + node + " promises " + promise + " while it holds a lease");
        }
        for (Grant grant : grants) {
            Ballot granted = grant.ballot();
            if (grant.binds(node)
                    && granted.configurationId() == promise.configurationId()
                    && !granted.equals(promise)
                    && !released.contains(granted)) {
                throw new Violation(
                        "Broken grant: " + node + " promises " + promise + " while its grant to " + granted + " lasts");
            }
        }
    }

    private static void requireRestartWait(Node node, Grant grant) {
        long stored = node.disk().state().largestGrantNanos();
        long remaining = grant.endOnOwnClock() - node.now().nanos();
        if (remaining > stored && grant.binds(node) && !node.hasLostDisk()) {
            throw new Violation("Volatile grant: " + node + " has granted another " + remaining / MILLISECOND
                    + " ms, but would wait only " + stored / MILLISECOND + " ms after a restart");
        }
    }

    private void requireBacking(Node holder) {
        Lease lease = holder.validLease();
        if (lease == null) {
            return;
        }
        if (released.contains(lease.ballot())) {
            throw new Violation("Unbacked lease: " + holder + " holds it after it has released " + lease.ballot());
        }
        int followers = cluster.log().configurationOf(lease.ballot()).quorums().write() - 1;
        if (followers == 0) {
            return;
        }
        long backed = Math.max(0, endOfGrants(lease.ballot(), followers) - cluster.now());
        long slowly = backed * (100 - Setup.DRIFT_PERCENT) / 100 + 2 * MILLISECOND;
        ClockReading now = holder.now();
        if (lease.holdsAt(new ClockReading(now.nanos() + slowly, now.wallMillis() + slowly / MILLISECOND))) {
            throw new Violation("Unbacked lease: that of " + holder
                    + " can outlast the grants of a write quorum, which can end in " + backed / MILLISECOND + " ms");
        }
    }

    /** Returns the true time until which the received grants of so many followers certainly last. */
    private long endOfGrants(Ballot ballot, int followers) {
        long[] ends = new long[cluster.nodes().size()];
        for (Grant grant : grants) {
            if (grant.stage() == Stage.RECEIVED && grant.ballot().equals(ballot)) {
                int position = (int) grant.follower() - 1;
                ends[position] = Math.max(ends[position], grant.earliestEnd());
            }
        }
        Arrays.sort(ends);
        return ends[ends.length - followers];
    }
}
