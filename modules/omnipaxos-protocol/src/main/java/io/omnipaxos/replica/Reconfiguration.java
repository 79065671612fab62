package io.omnipaxos.replica;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.message.LearningMessage.Ahead;
import io.omnipaxos.message.LearningMessage.Fetch;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A leader's way to the next configuration: wait until the nodes that join have the log, end all work that relies on this
 * leadership, and only then append the stop-sign. So nobody can learn that the configuration is over, and lead in the next
 * one, while somebody still holds a lease in this one. If the lease lapses during the drain, the stop-sign does not wait for the work.
 *
 * @see <a href="https://doi.org/10.1145/3552326.3587441">Ng, Haridi, Carbone: Omni-Paxos: Breaking the Barriers of
 *     Partial Connectivity, EuroSys 2023, section 6</a>
 */
final class Reconfiguration {

    /** In election timeouts: how long a joining node may be silent. */
    private static final int PATIENCE = 4;

    private final Parts parts;
    private final OwnLeadership own;
    private final Introductions introductions;
    private final BooleanSupplier stands;
    private final Map<Long, Candidate> candidates = new TreeMap<>();
    private @Nullable ClusterConfiguration wanted;
    private boolean asked;

    /** Whether the change comes from the nodes' properties. It then lasts only while they agree. */
    private boolean configured;

    /** Whether the change was ready, but had to wait for running work. */
    private boolean deferred;

    private boolean ending;
    private boolean appended;
    private long sinceTick;
    private long readmittedAtTick;

    /** What is known of a node that fetches the log in order to take part. */
    private static final class Candidate {
        private final UUID storage;
        private long configurationId;
        private long heardAtTick;
        private long decidedWhenHeard = Long.MAX_VALUE;
        private boolean caughtUp;

        Candidate(UUID storage) {
            this.storage = storage;
        }
    }

    /** @param stands whether this node may lead again */
    Reconfiguration(Parts parts, OwnLeadership own, Introductions introductions, BooleanSupplier stands) {
        this.stands = stands;
        this.parts = parts;
        this.own = own;
        this.introductions = introductions;
    }

    /** Begins a change, or refuses it in words. It replaces one that waits for running work. */
    void request(ClusterConfiguration next) {
        ClusterConfiguration present = parts.configuration();
        if (!own.leads()) {
            refuse("this node does not lead");
        } else if (wanted != null && ending && !appended && (deferred || !asked) && canReplace(wanted, next)) {
            configured = false;
            wanted = next;
            asked = true;
            parts.membershipWorkload().stopWaiting();
        } else if (wanted != null && (ending || !deferred)) {
            refuse("the change to nodes " + wanted.nodes() + " is in progress");
        } else if (own.isEnding() || parts.log().stopSign() != null) {
            refuse("leadership is being given up; ask the next leader");
        } else if (next.id() != present.id() + 1) {
            refuse("configuration " + present.id() + " is in force, so the next one is " + (present.id() + 1) + ", not "
                    + next.id());
        } else {
            begin(next, true);
        }
    }

    /** The drain has begun, so there is no time to wait for other nodes. */
    private boolean canReplace(ClusterConfiguration draining, ClusterConfiguration next) {
        return next.matches(draining) || (configured && next.id() == draining.id() && whatIsMissing(next) == null);
    }

    /**
     * A node fetches the log.
     *
     * @param configurationId the one that it is in, in which it takes no part if it names its storage
     */
    void fetched(long from, Fetch fetch, long configurationId) {
        UUID storage = fetch.storage();
        if (storage == null) {
            return;
        }
        Candidate candidate = candidates.compute(
                from, (pid, known) -> known != null && known.storage.equals(storage) ? known : new Candidate(storage));
        candidate.configurationId = configurationId;
        // Within one exchange of all that was decided before it.
        candidate.caughtUp = fetch.nextIndex() > candidate.decidedWhenHeard;
        candidate.decidedWhenHeard = parts.log().decidedIndex();
        candidate.heardAtTick = parts.ticks();
        ClusterConfiguration present = parts.configuration();
        if (present.contains(from) && hasCaughtUp(from)) {
            // A member that lost its storage is admitted again in a configuration of the same nodes.
            beginUnrequested(present);
        } else if (mayGrow()) {
            beginUnrequested(parts.settings().configuration());
        }
    }

    /** A member responded with its voting storage, so an earlier fetch came from a storage that it no longer uses. */
    void voted(long from) {
        candidates.remove(from);
    }

    /** A node that has only ever run alone adds its configured peers once all of them have its log. */
    private boolean mayGrow() {
        ClusterConfiguration present = parts.configuration();
        List<Long> peers = parts.settings().configuration().peersOf(parts.pid());
        return present.initial()
                && present.nodes().size() == 1
                && !parts.membershipWorkload().reconfiguresFromPeers()
                && !peers.isEmpty()
                && peers.stream().allMatch(this::hasCaughtUp);
    }

    /**
     * Returns the storage that asks to be admitted for a pid, or null. A fetch can arrive long after its disk was replaced, so
     * it does not count against a member that is in sync, or if it was sent in an earlier configuration.
     */
    private @Nullable Candidate applicant(long pid) {
        Candidate candidate = candidates.get(pid);
        if (candidate == null || !parts.configuration().contains(pid)) {
            return candidate;
        }
        return candidate.configurationId == parts.configuration().id() && !own.isInStep(pid) ? candidate : null;
    }

    void tick() {
        candidates.values().removeIf(candidate -> parts.ticks() - candidate.heardAtTick > patienceTicks());
        ClusterConfiguration agreed = parts.membershipWorkload().agreedConfiguration();
        if (agreed != null && mayBegin() && isReady(agreed)) {
            begin(agreed, false);
            configured = true;
        }
    }

    private boolean mayBegin() {
        return own.leads() && !own.isEnding() && wanted == null && parts.log().stopSign() == null;
    }

    /** A configured change needs all of its nodes, and lets a readmission go first. */
    private boolean isReady(ClusterConfiguration next) {
        return isAgreed(next)
                && whatIsMissing(next) == null
                && parts.peers().stream().allMatch(pid -> next.contains(pid) ? own.isInStep(pid) : !hasCaughtUp(pid));
    }

    private boolean isAgreed(ClusterConfiguration next) {
        return next.id() == parts.configuration().id() + 1
                && next.equals(parts.membershipWorkload().agreedConfiguration())
                && candidates.keySet().containsAll(joining(next));
    }

    /** After each input: goes on as the facts allow. */
    void settle() {
        ClusterConfiguration next = wanted;
        if (next == null) {
            return;
        }
        if (appended) {
            if (!parts.paxos().isLeading()) {
                giveUp("leadership was lost before the change was decided; the next leader determines whether it"
                        + " takes effect: check the configuration then");
            }
        } else if (!(asked ? own.leads() : own.isGranted())) {
            giveUp("leadership was lost before the change was decided upon; nothing was changed");
        } else if (!ending && configured && (own.isEnding() || !isReady(next))) {
            giveUp("the configured change is no longer ready");
        } else if (!ending && own.isEnding()) {
            // Without this node, the others may need the vote that is being admitted.
            ending = deferred && !asked && !stands.getAsBoolean() && whatIsMissing(next) == null;
            if (!ending) {
                giveUp("leadership is being given up; nothing was changed");
            }
        } else if (!ending
                && deferred
                && !asked
                && !configured
                && next.nodes().stream().allMatch(pid -> applicant(pid) == null)) {
            giveUp("no node asks to be admitted any more");
        } else if (!ending) {
            String missing = whatIsMissing(next);
            if (missing == null
                    && !isQuorumLeaving()
                    && !parts.membershipWorkload().allowsReconfiguration(asked)) {
                deferred = true;
                sinceTick = parts.ticks();
            } else if (missing == null) {
                ending = true;
                own.endForReconfiguration("the next configuration is " + next.nodes());
            } else if (parts.ticks() - sinceTick > patienceTicks() && !isAnyCatchingUp(next)) {
                giveUp(missing + "; nothing was changed");
            }
        } else if (isQuorumLeaving()) {
            parts.membershipWorkload().stopWaiting();
        }
    }

    /**
     * Whether a voter that the quorum needs is shutting down. It keeps voting during a drain, so this is the last chance to admit
     * another one. If it returned with an empty disk too, only an operator could recover the cluster.
     */
    private boolean isQuorumLeaving() {
        List<Long> voters = parts.peers().stream().filter(own::isInStep).toList();
        long staying = voters.stream()
                .filter(pid -> !parts.membershipWorkload().isStopping(pid))
                .count();
        Quorums quorums = parts.configuration().quorums();
        boolean urgent = !configured || parts.peers().stream().anyMatch(this::hasCaughtUp);
        return urgent && staying < voters.size() && staying + 1 < Math.max(quorums.read(), quorums.write());
    }

    /** All work has ended: takes the last entry of this configuration, null if none is wanted. */
    @Nullable
    StopSign takeStopSign() {
        ClusterConfiguration next = wanted;
        if (next == null || !ending || appended) {
            return null;
        }
        if (configured && !isAgreed(next)) {
            giveUp("the agreement ended during the drain");
            own.standAgainAfterRelease();
            return null;
        }
        if (asked) {
            // Properties whose id was too high must not become valid, and undo this change.
            long id = Math.max(next.id(), parts.membershipWorkload().highestConfiguredId());
            next = new ClusterConfiguration(id, next.nodes(), next.quorums(), next.addresses());
        }
        appended = true;
        return new StopSign(next.with(storages(next)), firstLeader(next));
    }

    /** With what the members take part, as far as this leader knows. A node that asks to take part knows it best. */
    private SortedMap<Long, UUID> storages(ClusterConfiguration next) {
        TreeMap<Long, UUID> storages = new TreeMap<>();
        for (long pid : next.nodes()) {
            Candidate candidate = applicant(pid);
            UUID storage = candidate == null ? introductions.known(pid) : candidate.storage;
            if (pid == parts.pid()) {
                storage = introductions.identity();
            }
            if (storage != null) {
                storages.put(pid, storage);
            }
        }
        return storages;
    }

    /** The stop-sign is decided: those who join ask for it now, and those who followed the leader that has left them. */
    void decided(ClusterConfiguration next) {
        wanted = null;
        for (long pid : next.nodes()) {
            boolean waits = parts.paxos().isLeading() || !parts.configuration().contains(pid);
            if (waits && pid != parts.pid()) {
                parts.send(pid, new Ahead(parts.log().decidedIndex()));
            }
        }
    }

    private void beginUnrequested(ClusterConfiguration voters) {
        ClusterConfiguration present = parts.configuration();
        boolean pause = parts.ticks() - readmittedAtTick > patienceTicks();
        if (mayBegin() && pause) {
            readmittedAtTick = parts.ticks();
            begin(
                    new ClusterConfiguration(present.id() + 1, voters.nodes(), voters.quorums(), voters.addresses()),
                    false);
        }
    }

    private void begin(ClusterConfiguration next, boolean onRequest) {
        wanted = next;
        asked = onRequest;
        configured = false;
        deferred = false;
        ending = false;
        appended = false;
        sinceTick = parts.ticks();
    }

    /** Why the next configuration could not go on at once, null if it could. */
    private @Nullable String whatIsMissing(ClusterConfiguration next) {
        List<Long> joining = joining(next);
        for (long pid : joining) {
            if (!candidates.containsKey(pid)) {
                return "node " + pid + " does not fetch the log: is it started, with the address of a member to join?";
            } else if (!hasCaughtUp(pid)) {
                return "node " + pid + " has not caught up with the log";
            }
        }
        long ready = next.nodes().stream()
                .filter(pid ->
                        pid == parts.pid() || hasCaughtUp(pid) || (own.isInStep(pid) && !candidates.containsKey(pid)))
                .count();
        return ready >= next.quorums().read()
                ? null
                : "only " + ready + " of the nodes " + next.nodes()
                        + " are in sync with this leader, and a read quorum is "
                        + next.quorums().read();
    }

    private boolean hasCaughtUp(long pid) {
        Candidate candidate = applicant(pid);
        return candidate != null && candidate.caughtUp;
    }

    /** Also a member that lost its storage. */
    private boolean isAnyCatchingUp(ClusterConfiguration next) {
        return next.nodes().stream().anyMatch(pid -> candidates.containsKey(pid) && !hasCaughtUp(pid));
    }

    private List<Long> joining(ClusterConfiguration next) {
        return next.nodes().stream()
                .filter(pid -> !parts.configuration().contains(pid))
                .toList();
    }

    /** This node, if it stays and is not about to end; otherwise one that is in step, and best one that is known to stand. */
    private long firstLeader(ClusterConfiguration next) {
        if (next.contains(parts.pid()) && stands.getAsBoolean()) {
            return parts.pid();
        }
        List<Long> inStep = next.nodes().stream()
                .filter(pid -> candidates.containsKey(pid) || own.isInStep(pid))
                .toList();
        return inStep.stream().filter(own::isReadyToLead).findFirst().orElse(inStep.isEmpty() ? 0L : inStep.getFirst());
    }

    private void giveUp(String reason) {
        wanted = null;
        if (asked) {
            refuse(reason);
        }
    }

    private void refuse(String reason) {
        parts.effects().notice(new Notice.ReconfigurationRefused(reason));
    }

    private long patienceTicks() {
        return (long) PATIENCE * parts.settings().electionTicks();
    }
}
