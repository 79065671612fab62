package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.Released;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The life of this node's leadership: its beginning, its lease, and an orderly end. {@link Heartbeats} renews the lease, and
 * {@link Successors} chooses who takes over.
 */
final class OwnLeadership {

    /** In election timeouts: how long a missing promise, or a follower that promised another, is borne. */
    private static final int PATIENCE = 4;

    private final Parts parts;
    private final Supplier<@Nullable StopSign> stopSigns;

    private final NodeHealth health;
    private final Heartbeats heartbeats;
    private final Successors successors;

    private @Nullable LeadershipState present;
    private Input.@Nullable Release requestedRelease;
    private long releaseAtTick;
    private long beganAtTick;
    private long standsAgainAtTick;
    private @Nullable Ballot standsAgainAbove;

    private long refusedSinceTick;

    /**
     * @param stopSigns asked once all work of a leadership has ended: the entry that ends the configuration, or null if it
     *     goes on
     */
    OwnLeadership(Parts parts, Supplier<@Nullable StopSign> stopSigns) {
        this.parts = parts;
        this.stopSigns = stopSigns;
        this.health = new NodeHealth(parts, patienceTicks());
        this.heartbeats = new Heartbeats(parts, this::isAble);
        this.successors = new Successors(parts);
    }

    NodeHealth health() {
        return health;
    }

    /** What answers «do I lead» from now on. */
    @Nullable
    Lease lease() {
        return present == null ? null : present.lease();
    }

    /** Whether leadership is granted and the lease holds now. */
    boolean leads() {
        return present != null && present.leadsAt(parts.now());
    }

    /** Whether leadership is granted, the grace after the end of the lease included. */
    boolean isGranted() {
        return present != null && present.isGranted();
    }

    /** Whether this node leads in the log, but is not granted leadership yet. */
    boolean waitsToLead() {
        return present != null && !present.isGranted();
    }

    /** The token of the present leadership, 0 if none is granted. */
    long fencingToken() {
        return present == null ? 0 : present.fencingToken();
    }

    /** Whether leadership is being given up. */
    boolean isEnding() {
        return present != null && present.isEnding();
    }

    /** Whether a follower accepts what this node appends, and grants it the lease now. */
    boolean isInStep(long pid) {
        return present != null && successors.isInStep(present, pid);
    }

    /** Whether a follower that {@linkplain #isInStep is in step} would take over as well. */
    boolean isReadyToLead(long pid) {
        return present != null && successors.isReady(present, pid);
    }

    /** Begins to end running work before this configuration ends. */
    void endForReconfiguration(String reason) {
        if (present != null) {
            present.end(0, reason);
        }
    }

    /** This configuration is over, and with it what was led in it. */
    void over(String reason) {
        if (present != null) {
            present.revoke(reason);
            present = null;
        }
    }

    /** Delays this node's candidacy, because a higher priority or pid would win against the successor's ballot. */
    void yieldToSuccessor() {
        standsAgainAtTick = Math.max(standsAgainAtTick, parts.ticks() + ticksOf(2) / 5);
    }

    /** Ends the cool-down early, because there is no other node that could use it. */
    void endCoolDown() {
        standsAgainAtTick = parts.ticks();
    }

    /** Whether the cool-down after giving leadership up is over, and the disk could store a promise. */
    boolean mayStandAgain() {
        return parts.ticks() >= standsAgainAtTick && !health.isStalled();
    }

    /**
     * Whether this node, if it leads, gets anything decided: not while an entry, a write or a promise has been waited for too
     * long, nor after release.
     */
    boolean isAble() {
        return health.makesProgress() && !parts.gate().isReleased(parts.paxos().promised());
    }

    /** Whether this is the ballot that this node leads, with a lease or without. */
    boolean leadsIn(Ballot ballot) {
        return present != null && present.ballot().equals(ballot);
    }

    /** Whether a write quorum renews its grants to this leader, and gets anything decided with it. */
    boolean isFollowed() {
        return present != null && present.contact().isThere() && isAble();
    }

    /** The pending writes are durable. Called before the log is told. */
    void persisted() {
        health.persisted(present);
    }

    /** The promise was raised: what was led before is over, and so is the wait for somebody else to stand. */
    void promised(Ballot ballot) {
        health.promised();
        standsAgainAtTick = parts.ticks();
        over("promised " + ballot);
    }

    void tick() {
        health.tick();
        watchRefusals();
        handOverIfStuck();
        handOverIfSlow();
        if (present == null && parts.election().happy()) {
            letOthersGoFirst();
        }
        if (present != null && asksForGrants(present)) {
            heartbeats.tick(present);
        }
    }

    /** If the leader fails, a node that is the last choice campaigns only once a better one has had time to win. */
    private void letOthersGoFirst() {
        if (health.hasSlowDisk()) {
            standsAgainAtTick = parts.ticks() + patienceTicks();
        } else if (parts.paxos().isFollowing() && parts.isLastChoice(parts.pid())) {
            long leader = parts.paxos().promised().pid();
            if (parts.peers().stream().anyMatch(pid -> pid != leader && !parts.isLastChoice(pid))) {
                yieldToSuccessor();
            }
        }
    }

    /**
     * After each input: begins, grants, ends or revokes leadership as the facts demand.
     *
     * @param stands whether this node may become leader
     */
    void settle(long appliedIndex, boolean stands) {
        health.applied(appliedIndex);
        if (isEnding()) {
            parts.paxos().stopBatching();
        }
        releaseIfDue();
        if (present == null && parts.paxos().isLeading()) {
            begin();
        }
        LeadershipState current = present;
        if (current == null) {
            return;
        }
        Ballot followed = parts.election().leader();
        boolean follows = followed.equals(current.ballot());
        if (!follows && !current.isEnding()) {
            end(current, 0, "node " + followed.pid() + " is a candidate with a higher ballot");
        } else if (!stands && !current.isGranted() && !current.isEnding() && !current.isClosing()) {
            passOn(current);
        }
        if (heartbeats.isUrgent(current) && present == current && asksForGrants(current)) {
            heartbeats.askEverybody(current);
        }
        if (present == current) {
            boolean before = current.isGranted();
            current.check(parts.now(), appliedIndex, follows && stands);
            if (!before && current.isGranted()) {
                // Followers learn whom to ask from it: no need to wait for the next heartbeat.
                heartbeats.askEverybody(current);
            } else if (current.isEnding() && !current.isGranted() && !current.isClosing()) {
                releaseAfterLapse(current);
            }
        }
    }

    /** The lease cannot resume, and new grants would only keep the cluster without a leader until the work has ended. */
    private void releaseAfterLapse(LeadershipState current) {
        release(current.ballot(), current.successor(), "the lease ended during a handover");
        if (!successors.isReplaceable()) {
            // The release may be lost in an outage, after which the followers wait for this node.
            endCoolDown();
        }
    }

    /** Revokes leadership if the lease is over, and does nothing else. */
    void expire() {
        if (present != null) {
            present.expire(parts.now());
        }
    }

    /** This node was elected just before it was to end: it does not begin to lead, but lets another one. */
    private void passOn(LeadershipState current) {
        long successor = successors.best(current);
        if (successor != 0 || parts.ticks() - beganAtTick >= parts.settings().electionTicks()) {
            end(current, successor, "this node is no longer a candidate");
        }
    }

    /** A follower came in step, so its grant counts from now on: no need to wait for the next heartbeat. */
    void cameInStep(long pid) {
        if (present != null && asksForGrants(present)) {
            heartbeats.ask(present, pid);
        }
    }

    /** When leadership is revoked unless the lease is renewed; {@link Long#MAX_VALUE} if none is granted. */
    long revokedAtNanos() {
        return present == null ? Long.MAX_VALUE : present.revokedAtNanos();
    }

    long heartbeatRound() {
        return present == null ? 0 : present.held().round();
    }

    /** A node has answered a heartbeat, or refused it. */
    void heard(long from) {
        successors.heard(from);
    }

    void answered(long from, HeartbeatAnswer answer) {
        heard(from);
        if (present != null && answer.ballot().equals(present.ballot())) {
            present.held().answered(from, answer.round(), answer.granted());
            present.extension().answered(from, answer);
            if (answer.granted()) {
                present.contact().granted(from, answer.round(), parts.nowNanos());
            }
            successors.reported(from, answer.stands());
            parts.paxos().followerReported(from, answer.acceptedIndex(), answer.round());
        }
    }

    /** Begins a planned change, or refuses it in words. */
    void endOnPurpose(long wanted, boolean evenIfNobodyFollows) {
        LeadershipState current = present;
        // A node that shuts down also gives up a lease that has just lapsed, because the next grants would renew it.
        if (current == null || !(evenIfNobodyFollows ? current.isGranted() : current.leadsAt(parts.now()))) {
            refuseToEnd("this node does not lead");
            return;
        }
        long successor = wanted == 0 ? successors.best(current) : wanted;
        if (current.isEnding()) {
            refuseToEnd("leadership is being given up already");
        } else if (successor == 0 && evenIfNobodyFollows) {
            current.end(0, "released without a successor");
        } else if (successor == 0) {
            refuseToEnd("no other node could take over now");
        } else if (successor == parts.pid() && successors.isReplaceable()) {
            current.end(successor, "this node continues with a higher token");
        } else if (!successors.isInStep(current, successor)) {
            refuseToEnd("node " + successor + " is not in sync with this leader now");
        } else if (!successors.isReady(current, successor)) {
            refuseToEnd("node " + successor
                    + " would not take over now: it is not a candidate, or has not applied all decided entries");
        } else if (!evenIfNobodyFollows && !successors.isReplaceable()) {
            refuseToEnd("no node could be elected now: this node reaches fewer others than a read quorum needs");
        } else {
            current.end(successor, "handover to node " + successor);
        }
    }

    /**
     * Releases once the successor has the entries that were held back from it, because an election by votes rejects a
     * shorter log. Waits for at most two ticks.
     */
    void releaseSoon(Input.Release release) {
        if (present != null && present.isClosing()) {
            // The lease ended before the work did, so the stop-sign is appended already.
            return;
        }
        requestedRelease = release;
        releaseAtTick = parts.ticks() + 2;
        releaseIfDue();
    }

    private void releaseIfDue() {
        Input.Release release = requestedRelease;
        if (release != null && (!parts.paxos().lacksBatch(release.successor()) || parts.ticks() >= releaseAtTick)) {
            requestedRelease = null;
            release(release.ballot(), release.successor(), "leadership was given up");
        }
    }

    /**
     * Gives the lease of a ballot up for good; does nothing if it is not the present one. Then this leader either appends
     * the stop-sign that is wanted, or tells everybody.
     *
     * @param successor who is asked to take over, possibly this node itself, or 0 if nobody
     */
    void release(Ballot ballot, long successor, String reason) {
        LeadershipState current = present;
        if (current == null || !current.ballot().equals(ballot)) {
            return;
        }
        StopSign stopSign = stopSigns.get();
        if (stopSign != null) {
            current.close(reason);
            parts.paxos().stop(stopSign);
            return;
        }
        Ballot highest = Ballot.max(current.ballot(), parts.paxos().highestRefusal());
        current.revoke(reason);
        present = null;
        parts.gate().release(current.ballot());
        parts.election().giveUp();
        parts.paxos().stepDown();
        parts.peers().forEach(peer -> parts.send(peer, new Released(current.ballot(), peer == successor)));
        if (successor == parts.pid()) {
            standsAgainAbove = highest;
        } else {
            standsAgainAtTick = parts.ticks() + patienceTicks();
        }
    }

    /** The release in progress has lost its purpose, so this node continues with a higher ballot if it still leads. */
    void standAgainAfterRelease() {
        if (leads()) {
            standsAgainAbove =
                    Ballot.max(parts.paxos().promised(), parts.paxos().highestRefusal());
        }
    }

    /** Above which ballot this node is to stand again at once, null if it is not. Asked once for each release. */
    @Nullable
    Ballot takeStandsAgainAbove() {
        Ballot above = standsAgainAbove;
        standsAgainAbove = null;
        return above;
    }

    private void begin() {
        present = new LeadershipState(
                parts.paxos().promised(), parts, parts.paxos().leadershipIndex());
        beganAtTick = parts.ticks();
        health.beganToLead();
        refusedSinceTick = parts.ticks();
        present.contact().ask(1, parts.nowNanos());
        heartbeats.askEverybody(present);
    }

    /** Drains first if anybody may act on this leadership; otherwise it is over at once. */
    private void end(LeadershipState current, long successor, String reason) {
        if (current.isGranted()) {
            current.end(successor, reason);
        } else {
            release(current.ballot(), successor, reason);
        }
    }

    /** Work that is being ended still needs the lease, unless this node follows another by now. */
    private boolean asksForGrants(LeadershipState current) {
        return !current.isEnding() || parts.election().leader().equals(current.ballot());
    }

    private void refuseToEnd(String reason) {
        parts.effects().notice(new Notice.EndingRefused(reason));
    }

    /**
     * A follower that promised a higher ballot, whose owner is gone, comes back only to a ballot above that. Without a
     * lease it may be this node that was left behind, and to stand again would depose who leads now.
     */
    private void watchRefusals() {
        LeadershipState current = present;
        Ballot refusal = parts.paxos().highestRefusal();
        if (current == null
                || !current.leadsAt(parts.now())
                || current.isEnding()
                || refusal.isNone()
                || !successors.isReplaceable()) {
            refusedSinceTick = parts.ticks();
        } else if (parts.ticks() - refusedSinceTick > patienceTicks()) {
            refusedSinceTick = parts.ticks();
            end(current, parts.pid(), "a follower has promised " + refusal + " and follows only a higher ballot");
        }
    }

    private void handOverIfStuck() {
        LeadershipState current = present;
        if (current == null || current.isEnding() || current.isClosing()) {
            return;
        }
        String reason = health.whyStuck(current);
        long successor = reason != null && successors.isReplaceable() ? successors.best(current) : 0;
        if (reason != null && successor != 0) {
            end(current, successor, reason);
        }
    }

    /** Each append waits for the leader's disk, so a leader whose followers keep writing much faster hands over to one of them. */
    private void handOverIfSlow() {
        LeadershipState current = present;
        long durable = parts.log().durableIndex();
        if (current == null
                || current.isEnding()
                || current.isClosing()
                || parts.log().decidedIndex() <= durable) {
            return;
        }
        long successor = successors.best(current);
        if (parts.paxos().acceptedIndexOf(successor).orElse(0) > durable) {
            current.disk().behind();
            if (current.disk().isSlow(parts.log().writingTicks()) && successors.isReplaceable()) {
                health.rememberSlowDisk();
                end(current, successor, "the storage of this node is much slower than that of the other nodes");
            }
        }
    }

    private long patienceTicks() {
        return ticksOf(PATIENCE);
    }

    private long ticksOf(int electionTimeouts) {
        return (long) electionTimeouts * parts.settings().electionTicks();
    }
}
