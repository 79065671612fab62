package io.omnipaxos.coordination;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.message.MessageLimits;
import io.omnipaxos.service.session.NameTable;
import io.omnipaxos.service.session.NameTable.Assignment;
import io.omnipaxos.service.session.SessionCommand;
import io.omnipaxos.service.session.SessionCommand.Candidacy;
import io.omnipaxos.service.session.SessionCommand.NameUpdate;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The names that this node has declared. It compares each changed name with the table and sends the differences in batches,
 * until there are none; so a lost, late or repeated command does no harm. Except for the methods of {@link Leaderships}, used
 * under the monitor.
 */
final class Names implements Leaderships {

    private static final int MAX_BATCH_BYTES = 64 << 10;
    private static final int UPDATE_BYTES = 20;
    private static final int REBALANCED_SHARE = 10;
    private static final ClockReading DETACHED = new ClockReading(0, 0);

    final Object monitor;
    final Fences fences;

    private final Coordinator coordinator;
    private final CoordinationSettings settings;
    private final SortedMap<String, NamedLeadership> declared = new ConcurrentSkipListMap<>();
    private final Set<NamedLeadership> changed = new LinkedHashSet<>();
    private final Map<String, NameUpdate> unsent = new LinkedHashMap<>();
    private final Set<String> eligible = new TreeSet<>();
    private final Set<String> withdrawn = new TreeSet<>();
    private final Set<String> preferred = new TreeSet<>();
    private final Set<String> idle = new TreeSet<>();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    private volatile @Nullable Attachment attachment;
    private Predicate<String> restriction = name -> true;
    private boolean stands;
    private boolean lastResort;

    /** Whether this node was a member when the names were last compared with the table. */
    private boolean member;

    private boolean admitting;
    private boolean scheduled;
    private boolean sending;

    /** Whether a command has failed since the last tick. */
    private boolean failed;

    private boolean mayBeUnbalanced;
    private long rebalanceAtNanos;

    Names(Coordinator coordinator, CoordinationSettings settings, Object monitor, Fences fences) {
        this.coordinator = coordinator;
        this.settings = settings;
        this.monitor = monitor;
        this.fences = fences;
    }

    /** Thread-safe. */
    ClockReading now() {
        Attachment current = attachment;
        return current == null ? DETACHED : current.host.now();
    }

    /** Thread-safe. */
    long pid() {
        Attachment current = attachment;
        return current == null ? 0 : current.node.pid();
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
        return coordinator.session();
    }

    private NameTable table() {
        return coordinator.table().names();
    }

    @Override
    public Leadership get(String name) {
        return declare(name).local;
    }

    private NamedLeadership declare(String name) {
        NamedLeadership known = declared.get(name);
        if (known != null) {
            return known;
        }
        if (name.isBlank() || name.length() > settings.maxKeyLength()) {
            throw new IllegalArgumentException(
                    "The name of a leadership must not be blank or longer than " + settings.maxKeyLength()
                            + " characters, but has " + name.strip().length());
        }
        synchronized (monitor) {
            NamedLeadership leadership = declared.get(name);
            if (leadership == null) {
                if (declared.size() >= settings.maxNames()) {
                    throw new IllegalStateException("Cannot declare leadership '" + name
                            + "': this node has reached its limit of " + settings.maxNames()
                            + " names. Use locks for keys that are known only at run time");
                }
                if (restriction.test(name)) {
                    eligible.add(name);
                }
                leadership = new NamedLeadership(name, this);
                Attachment current = attachment;
                if (current != null) {
                    leadership.attach(current);
                }
                declared.put(name, leadership);
                changed(name);
            }
            return leadership;
        }
    }

    @Override
    public Registration addListener(String name, LeadershipListener listener) {
        synchronized (monitor) {
            return declare(name).local.addListener(Objects.requireNonNull(listener));
        }
    }

    @Override
    public void withdraw(String name) {
        synchronized (monitor) {
            withdrawn.add(declare(name).name);
            changed(name);
        }
    }

    @Override
    public void reinstate(String name) {
        synchronized (monitor) {
            if (withdrawn.remove(declare(name).name)) {
                changed(name);
            }
        }
    }

    @Override
    public Optional<Leadership> find(String name) {
        return Optional.ofNullable(declared.get(name)).map(leadership -> leadership.local);
    }

    @Override
    public Optional<Leader> leader(String name) {
        NamedLeadership known = declared.get(name);
        if (known != null) {
            return known.local.leader();
        }
        synchronized (monitor) {
            return Optional.ofNullable(holder(name)).filter(leader -> leader.pid() != pid());
        }
    }

    @Override
    public List<NameStatus> status() {
        synchronized (monitor) {
            Set<String> all = new TreeSet<>(declared.keySet());
            all.addAll(table().names());
            return all.stream().map(this::status).toList();
        }
    }

    private NameStatus status(String name) {
        Leader holder = holder(name);
        NamedLeadership own = declared.get(name);
        return new NameStatus(
                name,
                holder == null ? null : holder.pid(),
                holder == null ? 0 : holder.ballot().n(),
                table().candidates(name).keySet().stream()
                        .map(this::pidOf)
                        .distinct()
                        .sorted()
                        .toList(),
                own != null,
                own != null && own.local.isLeader(),
                own == null ? List.of() : own.runningWork());
    }

    @Override
    public Optional<Fence> currentFence() {
        return fences.innermost();
    }

    @Override
    public Optional<String> currentName() {
        return fences.innermostName();
    }

    @Nullable
    Leader holder(String name) {
        Assignment assignment = attachment == null ? null : table().assignment(name);
        if (assignment == null) {
            return null;
        }
        long pid = pidOf(assignment.session());
        return new Leader(pid, NamedLeadership.ballot(assignment.token(), pid));
    }

    private long pidOf(long session) {
        return Objects.requireNonNull(coordinator.table().sessions().get(session))
                .pid();
    }

    /** Returns whether this node keeps a name that it holds. */
    boolean keeps(String name) {
        Set<Long> allowed = placement(name).allowedNodes();
        return stands
                && isMember()
                && eligible.contains(name)
                && !withdrawn.contains(name)
                && (allowed.isEmpty() || allowed.contains(pid()));
    }

    private boolean isMember() {
        Attachment current = attachment;
        return current != null && current.log.isMember();
    }

    Candidacy candidacy(String name) {
        if (!admitting || !keeps(name)) {
            return Candidacy.NONE;
        }
        if (isLastResort(name)) {
            return Candidacy.LAST_RESORT;
        }
        boolean isPreferred =
                preferred.contains(name) || placement(name).preferredNodes().contains(pid());
        return isPreferred ? Candidacy.PREFERRED : Candidacy.CANDIDATE;
    }

    private Placement placement(String name) {
        return settings.placements().getOrDefault(name, Placement.ANY);
    }

    /** @param pid the wanted successor, or 0 for any */
    boolean hasSuccessor(String name, SessionLease own, long pid) {
        return pid == 0
                ? table().successor(name, own.id(), Map.of()) != 0
                : pid != pid() && table().candidateOn(name, pid) != 0;
    }

    int held() {
        return (int) declared.values().stream().filter(NamedLeadership::isHeld).count();
    }

    void attach(Attachment started) {
        attachment = started;
        admitting = true;
        stands = false;
        lastResort = false;
        scheduled = false;
        sending = false;
        rebalanceAtNanos = started.host.nanos();
        declared.values().forEach(leadership -> leadership.attach(started));
        allChanged();
    }

    void stand(boolean isCandidate) {
        stands = isCandidate;
        allChanged();
    }

    void stepAside(boolean aside) {
        if (lastResort != aside) {
            lastResort = aside;
            allChanged();
        }
    }

    void prefer(String name) {
        if (preferred.add(name)) {
            changed(name);
        }
    }

    void setIdle(String name, boolean isIdle) {
        if (isIdle ? idle.add(name) : idle.remove(name)) {
            changed(name);
        }
    }

    private boolean isLastResort(String name) {
        return lastResort || idle.contains(name);
    }

    /** Returns whether this node holds a name only as a last resort, and another node would take it. */
    boolean shouldStepAside(String name, SessionLease own) {
        return isLastResort(name)
                && table().candidates(name).entrySet().stream()
                        .anyMatch(other -> other.getKey() != own.id() && other.getValue() != Candidacy.LAST_RESORT);
    }

    void stopAdmitting() {
        admitting = false;
        declared.values().forEach(NamedLeadership::stopAdmitting);
        allChanged();
    }

    void restrictTo(Predicate<String> names) {
        restriction = names;
        eligible.clear();
        declared.keySet().stream().filter(names).forEach(eligible::add);
        allChanged();
    }

    void revoke(String name, String reason) {
        NamedLeadership leadership = declared.get(name);
        if (leadership != null && attachment != null) {
            leadership.lose(reason);
        }
    }

    void renewed(Lease lease) {
        declared.values().forEach(leadership -> leadership.renewed(lease));
    }

    void sessionEnded(String reason) {
        declared.keySet().forEach(name -> revoke(name, reason));
        allChanged();
    }

    /** Returns whether any work is still running under a name. */
    boolean hasWork() {
        return declared.values().stream()
                .anyMatch(leadership -> !leadership.runningWork().isEmpty());
    }

    void detach(Attachment ended) {
        declared.values().forEach(NamedLeadership::detach);
        attachment = null;
        changed.clear();
        unsent.clear();
        waiting.forEach(future -> ended.complete(future));
        waiting.clear();
    }

    void changed(String name) {
        mayBeUnbalanced = true;
        NamedLeadership leadership = declared.get(name);
        if (leadership != null) {
            changed.add(leadership);
            schedule();
        }
    }

    void allChanged() {
        declared.keySet().forEach(this::changed);
    }

    private void schedule() {
        Attachment current = attachment;
        if (current != null && !scheduled) {
            scheduled = true;
            coordinator.activate();
            current.post(() -> {
                scheduled = false;
                reconcile(current);
            });
        }
    }

    private void reconcile(Attachment current) {
        if (member != isMember()) {
            member = !member;
            changed.addAll(declared.values());
        }
        SessionLease session = session();
        List<NamedLeadership> due = List.copyOf(changed);
        changed.clear();
        for (NamedLeadership leadership : due) {
            NameUpdate update = leadership.reconcile(current, session, table());
            if (update == null) {
                unsent.remove(leadership.name);
            } else {
                unsent.put(leadership.name, update);
            }
        }
        boolean opening = session == null && needsSession();
        if (opening) {
            coordinator.openSession();
        } else if (session != null && !sending && !failed && !unsent.isEmpty()) {
            send(current, session);
        }
        boolean busy = opening ? coordinator.problem() == null : !failed && (sending || !unsent.isEmpty());
        if (!waiting.isEmpty() && !busy && changed.isEmpty()) {
            completeWaiting(current);
        }
    }

    private boolean needsSession() {
        return declared.keySet().stream().anyMatch(name -> candidacy(name) != Candidacy.NONE);
    }

    private void send(Attachment current, SessionLease session) {
        long room = Math.min(MAX_BATCH_BYTES, MessageLimits.commandBytes(current.node.maxMessageBytes()) / 2);
        List<NameUpdate> batch = new ArrayList<>();
        for (Iterator<NameUpdate> each = unsent.values().iterator(); each.hasNext(); ) {
            NameUpdate update = each.next();
            room -= UPDATE_BYTES + 3L * update.name().length();
            if (room < 0 && !batch.isEmpty()) {
                break;
            }
            batch.add(update);
            each.remove();
        }
        sending = true;
        current.append(new SessionCommand.UpdateNames(session.id(), batch), failure -> {
            sending = false;
            failed = failure != null;
            for (NameUpdate update : batch) {
                changed(update.name());
                if (failed) {
                    Objects.requireNonNull(declared.get(update.name())).answer(0);
                }
            }
        });
    }

    /** Completes once no name is draining, and nothing is left to send or a command has failed. */
    CompletableFuture<Void> settled() {
        if (attachment == null || declared.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> settled = new CompletableFuture<>();
        waiting.add(settled);
        schedule();
        return settled;
    }

    private boolean isAnyDraining() {
        return declared.values().stream().anyMatch(NamedLeadership::isDraining);
    }

    private void completeWaiting(Attachment current) {
        if (!isAnyDraining()) {
            waiting.forEach(future -> current.complete(future));
            waiting.clear();
        }
    }

    /** Thread-safe. */
    boolean callbackWaitsForShutdown() {
        return declared.values().stream().anyMatch(leadership -> leadership.local.callbackWaitsForShutdown());
    }

    /** Completes once all listener calls so far have returned. */
    CompletableFuture<Void> callbacksReturned() {
        return CompletableFuture.allOf(declared.values().stream()
                .map(NamedLeadership::callbacksReturned)
                .toArray(CompletableFuture<?>[]::new));
    }

    void tick(Attachment current) {
        SessionLease session = session();
        if (failed || session == null || member != isMember()) {
            failed = false;
            reconcile(current);
        }
        long now = current.host.nanos();
        long interval = settings.rebalanceInterval().toNanos();
        if (session != null && interval > 0 && mayBeUnbalanced && now >= rebalanceAtNanos && !sending) {
            rebalance(session.id(), now + interval);
        }
    }

    /** Gives away names that another node is preferred for, or would hold with a load that is still not above this one's. */
    private void rebalance(long own, long nextNanos) {
        if (isAnyDraining()) {
            // The loads do not show those moves yet.
            return;
        }
        NameTable table = table();
        Map<Long, Integer> loads = table.loads();
        int allowance = (loads.getOrDefault(own, 0) + REBALANCED_SHARE - 1) / REBALANCED_SHARE;
        mayBeUnbalanced = false;
        for (NamedLeadership leadership : declared.values()) {
            Assignment assignment = table.assignment(leadership.name);
            long next = assignment == null || assignment.session() != own || assignment.pinned()
                    ? 0
                    : table.successor(leadership.name, own, loads);
            if (next == 0 || !isBetter(table.candidates(leadership.name), next, own, loads)) {
                continue;
            }
            mayBeUnbalanced = true;
            if (leadership.rebalance()) {
                loads.merge(own, -1, Integer::sum);
                loads.merge(next, 1, Integer::sum);
                rebalanceAtNanos = nextNanos;
                if (--allowance == 0) {
                    return;
                }
            }
        }
    }

    private static boolean isBetter(Map<Long, Candidacy> candidates, long next, long own, Map<Long, Integer> loads) {
        int order =
                candidates.getOrDefault(next, Candidacy.NONE).compareTo(candidates.getOrDefault(own, Candidacy.NONE));
        return order > 0 || (order == 0 && loads.getOrDefault(next, 0) + 1 < loads.getOrDefault(own, 0));
    }
}
