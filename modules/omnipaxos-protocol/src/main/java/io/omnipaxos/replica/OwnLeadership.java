package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.election.Election;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.LeaseMessage.Released;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What this node does while it leads, beside replication: heartbeats, the lease, and giving leadership up in order.
 */
final class OwnLeadership {

    /** In election timeouts: how long a missing promise, or a follower that promised another, is borne. */
    private static final int PATIENCE = 4;

    /** Heartbeats in a lease where ticks come late, as each waits for a busy disk: then any input sends one. */
    private static final int LATE_HEARTBEATS = 4;

    private final Parts parts;
    private final Supplier<@Nullable StopSign> stopSigns;
    /** Who said last that it would take over. */
    private final Set<Long> standing = new TreeSet<>();
    /** When each node answered a heartbeat last, be it with a refusal. */
    private final Map<Long, Long> heardAtNanos = new TreeMap<>();

    private final NodeHealth health;

    private @Nullable LeadershipState present;
    private Input.@Nullable Release requestedRelease;
    private long releaseAtTick;
    private long beganAtTick;
    private long standsAgainAtTick;
    private @Nullable Ballot standsAgainAbove;
    /** When the last round of heartbeats to all followers began. */
    private long intervalBeganNanos;
    /** What the election thought of this leader when it sent the last heartbeat. */
    private boolean saidHappy;
    /** When that changed last between two heartbeats. */
    private long changedAtTick = -1;

    private long refusedSinceTick;

    /**
     * @param stopSigns asked once all work of a leadership has ended: the entry that ends the configuration, or null if it
     *     goes on
     */
    OwnLeadership(Parts parts, Supplier<@Nullable StopSign> stopSigns) {
        this.parts = parts;
        this.stopSigns = stopSigns;
        this.health = new NodeHealth(parts, patienceTicks());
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
        return present != null && isReachable(present, pid);
    }

    /** Whether a follower that {@linkplain #isInStep is in step} would take over as well. */
    boolean isReadyToLead(long pid) {
        return isInStep(pid) && standing.contains(pid);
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
            askForGrants(present);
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
     * Every second follower is asked half an interval after the others, so that no quorum can do without one that has heard
     * of this leader just now: the lease reaches further, and longer pauses cost nothing.
     */
    private void askForGrants(LeadershipState current) {
        int interval = parts.settings().heartbeatTicks();
        int phase = (int) (parts.ticks() % interval);
        boolean followed = true;
        if (phase == 0) {
            intervalBeganNanos = parts.nowNanos();
            followed = current.contact().ask(current.held().round() + 1, parts.nowNanos());
        }
        List<Long> peers = parts.peers();
        List<Long> asked = IntStream.range(0, peers.size())
                .filter(index -> index % 2 * (interval / 2) == phase)
                .mapToObj(peers::get)
                .toList();
        if (phase == 0 || !asked.isEmpty()) {
            sendHeartbeat(current, followed ? asked : peers, followed);
        }
    }

    private void askEverybody(LeadershipState current) {
        intervalBeganNanos = parts.nowNanos();
        sendHeartbeat(current, parts.peers(), true);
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
        boolean late = parts.nowNanos() - intervalBeganNanos
                >= parts.settings().lease().durationNanos() / LATE_HEARTBEATS;
        // Once a tick, so that an election of changing mind makes no storm of messages.
        boolean changed = !current.isClosing() && canLead(current) != saidHappy && parts.ticks() != changedAtTick;
        changedAtTick = changed ? parts.ticks() : changedAtTick;
        boolean extending = extensionNanos(current) > current.extension().requestedNanos();
        if (present == current
                && (changed || extending || (late && current.leadsAt(parts.now())))
                && asksForGrants(current)) {
            askEverybody(current);
        }
        if (present == current) {
            boolean before = current.isGranted();
            current.check(parts.now(), appliedIndex, follows && stands);
            if (!before && current.isGranted()) {
                // Followers learn whom to ask from it: no need to wait for the next heartbeat.
                askEverybody(current);
            } else if (current.isEnding() && !current.isGranted() && !current.isClosing()) {
                releaseAfterLapse(current);
            }
        }
    }

    /** The lease cannot resume, and new grants would only keep the cluster without a leader until the work has ended. */
    private void releaseAfterLapse(LeadershipState current) {
        release(current.ballot(), current.successor(), "the lease ended during a handover");
        if (!isReplaceable()) {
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
        long successor = bestSuccessor();
        if (successor != 0 || parts.ticks() - beganAtTick >= parts.settings().electionTicks()) {
            end(current, successor, "this node is no longer a candidate");
        }
    }

    /** A follower came in step, so its grant counts from now on: no need to wait for the next heartbeat. */
    void cameInStep(long pid) {
        if (present != null && asksForGrants(present)) {
            sendHeartbeat(present, List.of(pid), true);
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
        heardAtNanos.put(from, parts.nowNanos());
    }

    void answered(long from, HeartbeatAnswer answer) {
        heard(from);
        if (present != null && answer.ballot().equals(present.ballot())) {
            present.held().answered(from, answer.round(), answer.granted());
            present.extension().answered(from, answer);
            if (answer.granted()) {
                present.contact().granted(from, answer.round(), parts.nowNanos());
            }
            if (answer.stands()) {
                standing.add(from);
            } else {
                standing.remove(from);
            }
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
        long successor = wanted == 0 ? bestSuccessor() : wanted;
        if (current.isEnding()) {
            refuseToEnd("leadership is being given up already");
        } else if (successor == 0 && evenIfNobodyFollows) {
            current.end(0, "released without a successor");
        } else if (successor == 0) {
            refuseToEnd("no other node could take over now");
        } else if (successor == parts.pid() && isReplaceable()) {
            current.end(successor, "this node continues with a higher token");
        } else if (!isReachable(current, successor)) {
            refuseToEnd("node " + successor + " is not in sync with this leader now");
        } else if (!standing.contains(successor)) {
            refuseToEnd("node " + successor
                    + " would not take over now: it is not a candidate, or has not applied all decided entries");
        } else if (!evenIfNobodyFollows && !isReplaceable()) {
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
        askEverybody(present);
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

    /** @param followed false if it just turned out that no write quorum renews its grants */
    private void sendHeartbeat(LeadershipState current, List<Long> receivers, boolean followed) {
        saidHappy = canLead(current);
        boolean happy = saidHappy && followed;
        long round = current.held().beginRound(parts.now(), happy);
        long leaseNanos = current.extension().beginRound(round, parts.now(), happy, extensionNanos(current));
        if (happy) {
            parts.gate().grant(current.ballot(), parts.nowNanos() + leaseNanos);
        }
        LeaderHeartbeat heartbeat = new LeaderHeartbeat(
                current.ballot(),
                round,
                happy,
                leaseNanos,
                parts.log().acceptedIndex(),
                parts.log().decidedIndex(),
                current.leadsAt(parts.now()) ? current.fencingToken() : 0,
                current.isEnding() && (current.isGranted() || current.isClosing()));
        receivers.forEach(pid -> parts.send(pid, heartbeat));
    }

    /** A leader that has already lost its quorum would only delay its successor by asking for more time than before. */
    private long extensionNanos(LeadershipState current) {
        long needed = parts.leaseWorkload().neededLeaseNanos();
        long requested = current.extension().requestedNanos();
        return needed <= requested || (current.isGranted() && current.contact().isThere()) ? needed : requested;
    }

    private boolean canLead(LeadershipState current) {
        return parts.election().happy() && isAble() && !current.isClosing();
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
                || !isReplaceable()) {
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
        long successor = reason != null && isReplaceable() ? bestSuccessor() : 0;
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
        long successor = bestSuccessor();
        if (parts.paxos().acceptedIndexOf(successor).orElse(0) > durable) {
            current.disk().behind();
            if (current.disk().isSlow(parts.log().writingTicks()) && isReplaceable()) {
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

    /**
     * Whether this node hears as many as elect a leader. With flexible quorums it needs fewer to go on, so it would give up what
     * nobody could get.
     */
    private boolean isReplaceable() {
        long leaseNanos = parts.settings().lease().durationNanos();
        long others = parts.peers().stream()
                .map(heardAtNanos::get)
                .filter(heardAt -> heardAt != null && parts.nowNanos() - heardAt < leaseNanos)
                .count();
        return others + 1 >= parts.configuration().quorums().read();
    }

    private boolean isReachable(LeadershipState current, long pid) {
        return pid != parts.pid()
                && parts.paxos().acceptedIndexOf(pid).isPresent()
                && current.held().isGrantedBy(pid, parts.nowNanos());
    }

    /** Ready to lead and not the last choice, then with the longest log, the highest priority and the highest pid; 0 if there is none. */
    private long bestSuccessor() {
        long best = 0;
        for (long pid : parts.peers()) {
            if (isReadyToLead(pid) && (best == 0 || isBetterSuccessor(pid, best))) {
                best = pid;
            }
        }
        return best;
    }

    private boolean isBetterSuccessor(long pid, long best) {
        if (parts.isLastChoice(pid) != parts.isLastChoice(best)) {
            return parts.isLastChoice(best);
        }
        int ahead = parts.paxos().compareFollowers(pid, best);
        return ahead > 0 || (ahead == 0 && priorityOf(pid) >= priorityOf(best));
    }

    private int priorityOf(long pid) {
        Election.PeerView view = parts.election().peers().get(pid);
        return view == null ? Integer.MIN_VALUE : view.ballot().priority();
    }
}
