package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.coordination.session.Fences;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.coordination.session.SessionSource;
import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.wire.MessageLimits;
import io.omnipaxos.internal.service.session.NameTable;
import io.omnipaxos.internal.service.session.NameTable.Assignment;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionCommand.NameUpdate;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leader;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names that this node has declared. It compares each changed name with the table and sends the differences in batches,
 * until there are none; so a lost, late or repeated command does no harm. Used under the monitor, unless a method says otherwise.
 */
public final class Names {

    private static final int MAX_BATCH_BYTES = 64 << 10;
    private static final int UPDATE_BYTES = 20;

    /** The renewal of the session runs between two such portions. */
    private static final int NAMES_PER_TASK = 500;

    /** In election timeouts: how often a node with a slow disk causes a write. An idle cluster would not show its recovery. */
    private static final int DISK_PROBE_INTERVAL = 10;

    private static final ClockReading DETACHED = new ClockReading(0, 0);

    final Object monitor;
    final Fences fences;
    final Candidacies candidacies;
    final Holdings holdings = new Holdings();
    final NameWatchers watchers = new NameWatchers();

    /** The internal names that have a local leadership. */
    final Set<NamedLeadership> awake = new LinkedHashSet<>();

    private final SessionSource source;
    private final Rebalancer rebalancer;
    private final Map<String, NamedLeadership> ordinary = new ConcurrentSkipListMap<>();
    private final Map<String, NamedLeadership> internal = new ConcurrentHashMap<>();
    private final NameQueue<NamedLeadership> changed = new NameQueue<>();
    private final NameQueue<NameUpdate> unsent = new NameQueue<>();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    /** Undeclared names that are kept only for work that has outlasted its tenure. */
    private final Set<NamedLeadership> lingering = new LinkedHashSet<>();

    private volatile @Nullable Attachment attachment;
    private Eligibility eligibility = new Eligibility(NodeDirectory.NONE);

    /** Whether this node was a member when the names were last compared with the table. */
    private boolean member;

    /** The number of names for which this node was a candidate when they were last compared with the table. */
    private int wanted;

    private boolean suspended;
    private boolean scheduled;
    private boolean sending;
    private long sentAtNanos;

    /** Whether a command has failed since the last tick. */
    private boolean failed;

    public Names(SessionSource source, CoordinationSettings settings, Object monitor, Fences fences) {
        this.source = source;
        this.monitor = monitor;
        this.fences = fences;
        this.candidacies = new Candidacies(settings.placements());
        this.rebalancer = new Rebalancer(settings.rebalanceInterval(), holdings, this::find);
    }

    /** Thread-safe. */
    public ClockReading now() {
        Attachment current = attachment;
        return current == null ? DETACHED : current.host.now();
    }

    /** Thread-safe. */
    long pid() {
        Attachment current = attachment;
        return current == null ? 0 : current.node.pid();
    }

    boolean isAttached() {
        return attachment != null;
    }

    /** Runs the application's code at once, or on another thread if the caller holds the monitor. Thread-safe. */
    void runOutsideMonitor(Runnable task) {
        Attachment current = attachment;
        if (current != null && Thread.holdsLock(monitor)) {
            current.pool().execute(task);
        } else {
            task.run();
        }
    }

    @Nullable
    SessionLease session() {
        return source.session();
    }

    NameTable table() {
        return source.table().names();
    }

    // Declarations

    /** Also finds an undeclared name that is not forgotten yet. Thread-safe. */
    @Nullable
    NamedLeadership find(String name) {
        return (KeyNames.isInternal(name) ? internal : ordinary).get(name);
    }

    /** Returns the declared names that are not internal. */
    Set<String> ordinary() {
        return ordinary.keySet();
    }

    private void forEach(Consumer<NamedLeadership> action) {
        ordinary.values().forEach(action);
        internal.values().forEach(action);
    }

    private Stream<NamedLeadership> all() {
        return Stream.concat(ordinary.values().stream(), internal.values().stream());
    }

    NamedLeadership declare(String name) {
        NamedLeadership leadership = find(name);
        if (leadership == null) {
            candidacies.add(name);
            // The table and the scheduler keep the same name.
            leadership = new NamedLeadership(name.intern(), this);
            Attachment current = attachment;
            if (current != null) {
                leadership.attach(current);
            }
            (KeyNames.isInternal(name) ? internal : ordinary).put(leadership.name, leadership);
        }
        if (leadership.setDeclared(true)) {
            lingering.remove(leadership);
            changed(name);
        }
        return leadership;
    }

    void undeclare(String name) {
        NamedLeadership leadership = internal.get(name);
        if (leadership != null && leadership.setDeclared(false)) {
            changed(name);
            if (attachment == null) {
                forget(leadership);
            }
        }
    }

    /** Drops an undeclared name that the table no longer has for this node, once its work has ended. */
    private void forget(NamedLeadership leadership) {
        if (leadership.hasWork()) {
            lingering.add(leadership);
            return;
        }
        wanted -= leadership.isWanted() ? 1 : 0;
        lingering.remove(leadership);
        changed.remove(leadership.name);
        internal.remove(leadership.name);
        candidacies.remove(leadership.name);
        leadership.detach();
    }

    // The table

    @Nullable
    Leader holder(String name) {
        Assignment assignment = attachment == null ? null : table().assignment(name);
        if (assignment == null) {
            return null;
        }
        long pid = pidOf(assignment.session());
        return new Leader(pid, NamedLeadership.ballot(assignment.token(), pid));
    }

    long pidOf(long session) {
        return Objects.requireNonNull(source.table().sessions().get(session)).pid();
    }

    /** @param pid the wanted successor, or 0 for any */
    boolean hasSuccessor(String name, SessionLease own, long pid) {
        return pid == 0
                ? table().successor(name, own.id(), Map.of()) != 0
                : pid != pid() && table().candidateOn(name, pid) != 0;
    }

    /** Returns whether this node holds a name only as a last resort, and another node would take it. */
    boolean shouldStepAside(String name, SessionLease own) {
        return candidacies.mustMove(name)
                && table().candidates(name).entrySet().stream()
                        .anyMatch(other -> other.getKey() != own.id() && other.getValue() != Candidacy.LAST_RESORT);
    }

    public void tableChanged(String name) {
        holdings.update(name, table().assignment(name));
        reclaimIfForgotten(name);
        changed(name);
    }

    public void tableReplaced() {
        holdings.rebuild(table());
        table().names().forEach(this::reclaimIfForgotten);
        allChanged();
    }

    /** A late command can make this node a candidate for a name that it has forgotten. That must be withdrawn again. */
    private void reclaimIfForgotten(String name) {
        SessionLease session = session();
        if (session == null || !KeyNames.isInternal(name) || internal.containsKey(name)) {
            return;
        }
        Assignment assignment = table().assignment(name);
        if (assignment != null
                && (assignment.session() == session.id()
                        || table().candidates(name).containsKey(session.id()))) {
            undeclare(declare(name).name);
        }
    }

    // The node

    /** Counts the ordinary names only. */
    public int held() {
        return (int) ordinary.values().stream().filter(NamedLeadership::isHeld).count();
    }

    /** Returns whether no name is held, and no work is running under any. */
    public boolean isIdle() {
        return all().noneMatch(leadership -> leadership.isHeld() || leadership.hasWork());
    }

    public void attach(Attachment started) {
        attachment = started;
        eligibility = started.log.eligibility();
        eligibility.watchDisk(started.log::hasSlowDisk);
        candidacies.attach(started);
        scheduled = false;
        sending = false;
        rebalancer.start(started.host.nanos());
        forEach(leadership -> leadership.attach(started));
        allChanged();
    }

    public void stand(boolean isCandidate) {
        candidacies.stand(isCandidate);
        assess();
        allChanged();
    }

    public void stepAside(boolean aside) {
        eligibility.setStepsAside(aside);
        assess();
    }

    private void assess() {
        if (candidacies.setEligibility(eligibility.forNames())) {
            allChanged();
        }
    }

    public void prefer(String name) {
        if (candidacies.prefer(name)) {
            changed(name);
        }
    }

    public void setIdle(String name, boolean isIdle) {
        if (candidacies.setIdle(name, isIdle)) {
            changed(name);
        }
    }

    public void stopAdmitting() {
        candidacies.stopAdmitting();
        forEach(NamedLeadership::stopAdmitting);
        allChanged();
    }

    public void restrictTo(Predicate<String> names) {
        candidacies.restrictTo(names);
        forEach(leadership -> candidacies.add(leadership.name));
        allChanged();
    }

    public void revoke(String name, String reason) {
        NamedLeadership leadership = find(name);
        if (leadership != null && attachment != null) {
            leadership.lose(reason);
        }
    }

    public void renewed() {
        suspended = false;
        ordinary.values().forEach(NamedLeadership::renewed);
        List.copyOf(awake).forEach(NamedLeadership::renewed);
    }

    /** Whether the session's lease has run out, and has not been renewed since. */
    boolean isSuspended() {
        return suspended;
    }

    public void suspend(String reason) {
        suspended = true;
        ordinary.values().forEach(leadership -> leadership.suspend(reason));
        List.copyOf(awake).forEach(leadership -> leadership.suspend(reason));
        allChanged();
    }

    public void sessionEnded(String reason) {
        // Comparing takes several tasks, and the next session must not send what was meant for this one.
        unsent.clear();
        forEach(leadership -> leadership.lose(reason));
        suspended = false;
        allChanged();
    }

    public void detach(Attachment ended) {
        forEach(NamedLeadership::detach);
        attachment = null;
        candidacies.detach();
        internal.values().stream().filter(NamedLeadership::isUndeclared).forEach(this::forget);
        changed.clear();
        unsent.clear();
        waiting.forEach(future -> ended.complete(future));
        waiting.clear();
    }

    // Comparing with the table

    void changed(String name) {
        rebalancer.changed(name);
        NamedLeadership leadership = find(name);
        if (leadership != null) {
            enqueue(leadership);
        }
    }

    public void allChanged() {
        rebalancer.allChanged();
        forEach(this::enqueue);
    }

    private void enqueue(NamedLeadership leadership) {
        changed.put(leadership.name, leadership);
        schedule();
    }

    private void schedule() {
        Attachment current = attachment;
        if (current != null && !scheduled) {
            scheduled = true;
            source.activate();
            current.post(() -> {
                scheduled = false;
                reconcile(current);
            });
        }
    }

    private void reconcile(Attachment current) {
        // A node can learn of its peers and open its session between two ticks.
        assess();
        if (member != candidacies.isMember()) {
            member = !member;
            forEach(leadership -> changed.put(leadership.name, leadership));
        }
        SessionLease session = session();
        for (NamedLeadership leadership : changed.take(NAMES_PER_TASK, each -> 1)) {
            compare(leadership, current, session);
        }
        if (!changed.isEmpty()) {
            schedule();
        }
        boolean opening = session == null && wanted > 0;
        if (opening) {
            source.openSession();
        } else if (session != null && !sending && !failed && !unsent.isEmpty()) {
            send(current, session);
        }
        boolean busy = opening ? source.problem() == null : !failed && (sending || !unsent.isEmpty());
        if (!waiting.isEmpty() && !busy && changed.isEmpty()) {
            completeWaiting(current);
        }
    }

    private void compare(NamedLeadership leadership, Attachment current, @Nullable SessionLease session) {
        wanted -= leadership.isWanted() ? 1 : 0;
        NameUpdate update = leadership.reconcile(current, session, table());
        wanted += leadership.isWanted() ? 1 : 0;
        if (update != null) {
            unsent.put(leadership.name, update);
            return;
        }
        unsent.remove(leadership.name);
        if (leadership.isUndeclared() && !leadership.isHeld()) {
            forget(leadership);
        }
    }

    private void send(Attachment current, SessionLease session) {
        long room = Math.min(MAX_BATCH_BYTES, MessageLimits.commandBytes(current.node.maxMessageBytes()) / 2);
        List<NameUpdate> batch = unsent.take(room, Names::size);
        sending = true;
        sentAtNanos = current.host.nanos();
        current.append(new SessionCommand.UpdateNames(session.id(), batch), failure -> {
            sending = false;
            failed = failure != null;
            for (NameUpdate update : batch) {
                changed(update.name());
                NamedLeadership leadership = failed ? find(update.name()) : null;
                if (leadership != null) {
                    leadership.answer(0);
                }
            }
            schedule();
        });
    }

    /** An upper bound of the encoded size. */
    private static int size(NameUpdate update) {
        int bytes = UPDATE_BYTES;
        for (int i = 0; i < update.name().length(); i++) {
            char unit = update.name().charAt(i);
            bytes += unit > 0 && unit < 0x80 ? 1 : 3;
        }
        return bytes;
    }

    /** Completes once no name is draining, and nothing is left to send or a command has failed. */
    public CompletableFuture<Void> settled() {
        if (attachment == null || (ordinary.isEmpty() && internal.isEmpty())) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> settled = new CompletableFuture<>();
        waiting.add(settled);
        schedule();
        return settled;
    }

    private void completeWaiting(Attachment current) {
        if (all().noneMatch(NamedLeadership::isDraining)) {
            waiting.forEach(future -> current.complete(future));
            waiting.clear();
        }
    }

    /** Thread-safe. */
    public boolean callbackWaitsForShutdown() {
        return ordinary.values().stream()
                .anyMatch(leadership -> leadership.wake().callbackWaitsForShutdown());
    }

    /** Completes once all listener calls so far have returned. */
    public CompletableFuture<Void> callbacksReturned() {
        return CompletableFuture.allOf(Stream.concat(
                        ordinary.values().stream().map(NamedLeadership::callbacksReturned),
                        Stream.of(watchers.reported()))
                .toArray(CompletableFuture<?>[]::new));
    }

    public void tick(Attachment current) {
        SessionLease session = session();
        awake.removeIf(NamedLeadership::sleep);
        lingering.stream().filter(leadership -> !leadership.hasWork()).forEach(this::enqueue);
        if (failed || session == null || member != candidacies.isMember()) {
            failed = false;
            reconcile(current);
        }
        if (session != null && session.held() != null && !sending) {
            rebalancer.tick(source.table(), session.id(), current.host.nanos());
        }
        assess();
        long interval = DISK_PROBE_INTERVAL * current.node.electionTimeout().toNanos();
        if (eligibility.hasSlowDisk()
                && session != null
                && !sending
                && current.host.nanos() - sentAtNanos >= interval) {
            send(current, session);
        }
    }
}
