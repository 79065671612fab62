package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.leadership.tenure.Grantor;
import io.omnipaxos.internal.leadership.tenure.LeadershipContext;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.service.session.NameTable;
import io.omnipaxos.internal.service.session.NameTable.Assignment;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionCommand.NameUpdate;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.node.NodeObserver;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants one name on this node. It follows the name's assignment in the table, and tells the table only of tenures under which
 * this node will never act again. Used under the monitor, unless {@link Grantor} says otherwise.
 */
final class NamedLeadership implements Grantor {

    private static final Logger LOG = LoggerFactory.getLogger(NamedLeadership.class);

    private static final NodeObserver UNOBSERVED = new NodeObserver() {};

    private static final CompletableFuture<Void> NO_CALL = CompletableFuture.completedFuture(null);

    final String name;
    final Names names;

    /** What the application uses. Thread-safe. */
    final Leadership leadership;

    /** Null while an {@link InternalLeadership} sleeps. */
    private volatile @Nullable LocalLeadership local;

    private volatile @Nullable Grant grant;

    private volatile @Nullable Leader holder;
    private volatile @Nullable Attachment attached;
    private @Nullable Leader reported;
    private @Nullable Move move;
    private @Nullable CompletableFuture<Void> idleMoment;
    private long endedToken;
    private boolean declared;
    private boolean wanted;

    /** The last call of the listeners. Guarded by this object, because work can end on any thread. */
    private CompletableFuture<Void> lastCall = NO_CALL;

    /** A handover of the tenure with this token, from its start until the table shows it. */
    private record Move(long token, long successor, boolean pinned, CompletableFuture<Long> nextHolder) {}

    /**
     * The current tenure, and the session whose lease covers it.
     *
     * @param admitting false once a handover or the node's shutdown has begun
     */
    record Grant(Tenure tenure, SessionLease session, boolean admitting) {}

    NamedLeadership(String name, Names names) {
        this.name = name;
        this.names = names;
        if (KeyNames.isInternal(name)) {
            this.leadership = new InternalLeadership(this);
        } else {
            LocalLeadership permanent = new LocalLeadership(name, names::now, this);
            this.local = permanent;
            this.leadership = permanent;
        }
    }

    /** Thread-safe. */
    @Nullable
    LocalLeadership local() {
        return local;
    }

    /** Thread-safe. */
    @Nullable
    Grant grant() {
        return grant;
    }

    /** Returns the local leadership, which an ordinary name always has. That of an internal name is created in its current state. */
    LocalLeadership wake() {
        LocalLeadership existing = local;
        if (existing != null) {
            return existing;
        }
        LocalLeadership created = new LocalLeadership(name, names::now, this, (InternalLeadership) leadership);
        Attachment attachment = attached;
        if (attachment != null) {
            start(created, attachment);
        }
        Grant current = grant;
        if (current != null) {
            if (!current.admitting()) {
                created.admissions().stopFor(current.tenure().ballot());
            }
            publish(created, current);
            created.elected(current.tenure());
            if (names.isSuspended()) {
                created.suspend("its session was not renewed in time");
            }
        }
        names.awake.add(this);
        local = created;
        return created;
    }

    /** Returns whether this is an internal name that has dropped its local leadership. */
    boolean sleep() {
        return leadership instanceof InternalLeadership internal && internal.sleep();
    }

    boolean dropIfUnused() {
        LocalLeadership awake = local;
        if (awake != null && !awake.isHandingOver() && awake.admissions().isEmpty()) {
            local = null;
        }
        return local == null;
    }

    private void ifAwake(Consumer<LocalLeadership> action) {
        LocalLeadership awake = local;
        if (awake != null) {
            action.accept(awake);
        }
    }

    void attach(Attachment attachment) {
        attached = attachment;
        ifAwake(awake -> start(awake, attachment));
    }

    private void start(LocalLeadership started, Attachment attachment) {
        // An internal name has no listeners, so it needs no thread to call them.
        boolean internal = KeyNames.isInternal(name);
        // The node's status shows the last hundred events, which the handovers of many names would displace.
        started.start(new LeadershipContext(
                attachment.node,
                attachment,
                internal ? Runnable::run : call -> callInOrder(attachment, call),
                task -> attachment.pool().execute(task),
                internal ? UNOBSERVED : attachment.log.observer(),
                (kind, event) -> {},
                attachment.directory,
                names.candidacies::isStopping));
    }

    private synchronized void callInOrder(Attachment attachment, Runnable call) {
        lastCall = lastCall.thenRunAsync(call, attachment.pool());
    }

    /** Completes once all calls of the listeners so far have returned. */
    synchronized CompletableFuture<Void> callbacksReturned() {
        return lastCall;
    }

    static Ballot ballot(long token, long pid) {
        return new Ballot(1, token, 0, pid);
    }

    /** Returns whether that is a change. */
    boolean setDeclared(boolean isDeclared) {
        boolean changes = declared != isDeclared;
        declared = isDeclared;
        return changes;
    }

    boolean isUndeclared() {
        return !declared;
    }

    /** Whether this node was a candidate at the last {@link #reconcile}. */
    boolean isWanted() {
        return wanted;
    }

    boolean isHeld() {
        return grant != null;
    }

    boolean isDraining() {
        return grant != null && move != null;
    }

    /** Whether a handover has begun that the table does not show yet. */
    boolean isMoving() {
        return move != null;
    }

    /** Returns the pid that the name is being handed to, or 0. */
    long successor() {
        return move == null ? 0 : move.successor();
    }

    boolean hasWork() {
        return !runningWork().isEmpty();
    }

    List<String> runningWork() {
        LocalLeadership awake = local;
        return awake == null ? List.of() : awake.admissions().runningWork();
    }

    /**
     * Acts on the name's state in the table.
     *
     * @return what the table must be told, or null
     */
    @Nullable
    NameUpdate reconcile(Attachment attachment, @Nullable SessionLease session, NameTable table) {
        Assignment assignment = table.assignment(name);
        long token =
                assignment != null && session != null && assignment.session() == session.id() ? assignment.token() : 0;
        Leader assigned = names.holder(name);
        if (!Objects.equals(assigned, holder)) {
            holder = assigned;
        }
        if (grant != null && grant.tenure().fencingToken() != token) {
            lose("the name was reassigned");
        }
        if (move != null && move.token() != token) {
            Leader next = holder;
            answer(next == null ? 0 : next.pid());
            move = null;
        }
        Candidacy candidacy = declared ? names.candidacies.of(name, token > endedToken) : Candidacy.NONE;
        wanted = candidacy != Candidacy.NONE;
        idleMoment = grant != null && names.candidacies.mustMove(name) ? idleMoment : null;
        if (grant != null && !names.candidacies.keeps(name)) {
            drain(0, false, "this node is no longer a candidate");
            ifAwake(LocalLeadership::limitHandover);
        } else if (grant != null && !declared) {
            drain(0, false, "it is no longer declared");
        } else if (grant != null && session != null && names.shouldStepAside(name, session)) {
            stepAside(attachment.directory.isOnStandby());
        } else if (grant == null && session != null && token > endedToken) {
            if (candidacy == Candidacy.NONE || names.shouldStepAside(name, session)) {
                endedToken = token;
            } else if (session.held() != null) {
                elect(attachment, token, session);
            }
        }
        reportLeader(attachment);
        return session == null ? null : update(table.candidates(name).get(session.id()), candidacy, token);
    }

    /** A standby interrupts no run. Other jobs of the name continue until an idle moment, but a key has none. */
    private void stepAside(boolean onStandby) {
        LocalLeadership awake = local;
        if (awake == null || !onStandby) {
            drain(0, false, "this node steps aside");
            ifAwake(LocalLeadership::limitHandover);
            return;
        }
        if (idleMoment == null) {
            idleMoment = KeyNames.isInternal(name) ? NO_CALL : awake.idleMoment();
            if (!idleMoment.isDone()) {
                var _ = idleMoment.thenRun(() -> names.changed(name));
            }
        }
        if (idleMoment.isDone() && move == null) {
            drain(0, false, "this node is on standby");
            awake.limitHandoverAfterRuns();
        }
    }

    private @Nullable NameUpdate update(@Nullable Candidacy stored, Candidacy candidacy, long token) {
        long released = token <= endedToken ? token : 0;
        if (released == 0 && candidacy == Objects.requireNonNullElse(stored, Candidacy.NONE)) {
            return null;
        }
        return move == null || released == 0
                ? new NameUpdate(name, candidacy, released, 0, false)
                : new NameUpdate(name, candidacy, released, move.successor(), move.pinned());
    }

    private void elect(Attachment attachment, long token, SessionLease session) {
        Tenure began = new Tenure(ballot(token, attachment.node.pid()), token);
        grant = new Grant(began, session, true);
        renewed();
        LOG.debug("Node {} holds leadership '{}' with token {}", attachment.label(attachment.node.pid()), name, token);
        ifAwake(awake -> awake.elected(began));
        notifyWatchers();
    }

    void renewed() {
        LocalLeadership awake = local;
        Grant current = grant;
        if (awake != null && current != null) {
            publish(awake, current);
            awake.resume();
        }
    }

    private static void publish(LocalLeadership awake, Grant current) {
        Lease lease = current.session().latest();
        Tenure tenure = current.tenure();
        if (lease != null) {
            awake.admissions()
                    .publish(new Lease(tenure.ballot(), tenure.fencingToken(), lease.sentAt(), lease.durationNanos()));
        }
    }

    void suspend(String reason) {
        ifAwake(awake -> awake.suspend(reason));
    }

    void stopAdmitting() {
        Grant current = grant;
        if (current != null) {
            grant = new Grant(current.tenure(), current.session(), false);
            ifAwake(awake -> awake.admissions().stopFor(current.tenure().ballot()));
            notifyWatchers();
        }
    }

    private void notifyWatchers() {
        Attachment current = attached;
        if (current != null) {
            names.watchers.changed(name, current);
        }
    }

    private void reportLeader(Attachment attachment) {
        LocalLeadership awake = local;
        boolean suspended = awake != null ? awake.isSuspended() : names.isSuspended();
        // A name that this node holds is assigned to it.
        Leader leader = grant != null && !suspended ? holder : otherLeader();
        if (!Objects.equals(leader, reported)) {
            reported = leader;
            if (awake != null) {
                String reason = leader == null
                        ? "no node holds '" + name + "'"
                        : "node " + leader.pid() + " holds '" + name + "' with token "
                                + leader.ballot().n();
                awake.leaderChanged(new LeaderChange(Instant.ofEpochMilli(attachment.wallMillis()), leader, reason));
            }
            notifyWatchers();
        }
    }

    /** Returns the holder, unless that is this node. Thread-safe. */
    @Nullable
    Leader otherLeader() {
        Leader known = holder;
        return known == null || known.pid() == pid() ? null : known;
    }

    /** Moves the name unless it has running work that ends by itself, or is already moving. Returns whether it does. */
    boolean rebalance(long successor) {
        LocalLeadership working = hasWork() ? local : null;
        if (grant == null
                || move != null
                || (working != null && !working.admissions().isIdle())) {
            return false;
        }
        // Work that was admitted just now is awaited without a timeout.
        drain(successor, false, "the names are being rebalanced");
        if (working != null) {
            // Unless the name has continuous work, which may ignore its interrupt.
            working.limitHandover();
        }
        return true;
    }

    /** Begins a handover of the current tenure, unless one is in progress. */
    private void drain(long successor, boolean pinned, String reason) {
        if (move == null) {
            Tenure ending = Objects.requireNonNull(grant).tenure();
            move = new Move(ending.fencingToken(), successor, pinned, new CompletableFuture<>());
            LOG.debug("Node {} gives up leadership '{}': {}", pid(), name, reason);
            LocalLeadership awake = local;
            if (awake == null) {
                // There is no work to wait for.
                lose(reason);
            } else {
                stopAdmitting();
                awake.beginHandover(ending.ballot(), successor, reason);
                notifyWatchers();
            }
        }
    }

    /** Ends the tenure, if there is one, without waiting for its work. */
    void lose(String reason) {
        Grant ended = grant;
        if (ended != null) {
            ifAwake(awake -> awake.admissions().publish(null));
            grant = null;
            endedToken = ended.tenure().fencingToken();
            names.changed(name);
            ifAwake(awake -> awake.revoked(ended.tenure(), reason));
            notifyWatchers();
        }
    }

    /** Completes the requests for a move that has ended here, now that its result is known or cannot be awaited. */
    void answer(long nextHolder) {
        if (move != null && grant == null) {
            move.nextHolder().complete(nextHolder);
        }
    }

    void detach() {
        grant = null;
        ifAwake(awake -> awake.stop("this node was stopped"));
        answer(0);
        attached = null;
        move = null;
        holder = null;
        reported = null;
    }

    @Override
    public long pid() {
        return names.pid();
    }

    @Override
    public @Nullable Leader knownLeader() {
        return holder;
    }

    @Override
    public void admitted(AdmittedWork work) {
        // The work keeps the local leadership awake.
        Admissions admissions = Objects.requireNonNull(local).admissions();
        work.alsoBind(() -> names.fences.bind(new Fence(Fence.Kind.LEADERSHIP, name, work.fencingToken()), admissions));
        work.cancelOn(names::runOutsideMonitor);
    }

    @Override
    public void endLeadership(long successor, boolean evenIfNobodyFollows) {
        SessionLease session = names.session();
        LocalLeadership awake = wake();
        if (session == null || !awake.admitsWork()) {
            awake.handoverRefused("this node does not hold the name");
        } else if (successor == pid()) {
            drain(successor, false, "this node continues with a higher token");
            ifAwake(LocalLeadership::limitHandover);
        } else if (!evenIfNobodyFollows && !names.hasSuccessor(name, session, successor)) {
            awake.handoverRefused(
                    successor == 0 ? "no other node is a candidate" : "node " + successor + " is not a candidate");
        } else {
            drain(
                    successor,
                    true,
                    successor == 0 ? "this node has resigned" : "it is transferred to node " + successor);
            ifAwake(LocalLeadership::limitHandover);
        }
    }

    @Override
    public void release(Ballot ballot, long successor) {
        Attachment current = attached;
        if (current != null) {
            current.post(() -> {
                if (grant != null && grant.tenure().ballot().equals(ballot)) {
                    lose("it was handed over");
                }
            });
        }
    }

    @Override
    public CompletableFuture<Long> nextLeader(long successor) {
        return Objects.requireNonNull(move).nextHolder();
    }
}
