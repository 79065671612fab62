package io.omnipaxos.internal.coordination;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.coordination.SessionWorkload.Holding;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.coordination.session.SessionStatus;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.OmniPaxosNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One start of a process in a {@link SessionWorkload}: its use of names, and the checks of its session. */
@SuppressWarnings({"try", "FutureReturnValueIgnored"})
public final class SessionClient {

    /** The number of consecutive audits, half a unit apart, after which an open task counts as forgotten. */
    private static final int PATIENCE = 4;

    final Coordinator coordinator;
    final Host host;
    final FencedWrites writes;
    OmniPaxosNode node;

    private final SessionWorkload run;
    private final ScheduledExecutorService thread;
    private final LockCalls locks;
    private final KeyCalls keys;
    private final List<Holding> holdings = new ArrayList<>();
    private final List<Admission> longWork = new ArrayList<>();
    private final Map<Session, Long> firstRenewals = new LinkedHashMap<>();
    private final Set<Long> electedTokens = new HashSet<>();
    private final Set<Long> releasedTokens = new HashSet<>();

    /** The newest confirmed lease of each session. */
    private final Map<Long, Lease> leases = new HashMap<>();

    /** The appended commands and the pending ones, by their type. */
    private final Map<Class<?>, Integer> sent = new HashMap<>();

    private final Map<Class<?>, Integer> pending = new HashMap<>();
    private Map<String, Integer> openTasks = Map.of();
    private CheckedTable table;
    private long highestToken;
    private long renewals;
    private long renewedSession;
    private long disturbedUntil;
    private boolean delaysConfirmations;
    private boolean detached;

    SessionClient(SessionWorkload run, Host host) {
        this.run = run;
        this.host = host;
        this.coordinator = new Coordinator(run.settings);
        this.thread = host.thread("workload");
        this.locks = new LockCalls(run, this);
        this.keys = new KeyCalls(run, this);
        this.writes = new FencedWrites(run, this);
    }

    public List<Service> services() {
        return List.of(new ObservedService(coordinator, new Observer()), writes);
    }

    public void start(OmniPaxosNode started) {
        node = started;
        SessionWorkload.NAMES.forEach(name -> coordinator.leaderships().addListener(name, listener(name)));
        within(run.unitNanos, this::act);
        if (run.declaresKeys) {
            keys.start();
        }
        audit();
    }

    /** Half of the shutdowns begin with work that outlasts the drain. */
    public void shuttingDown() {
        if (run.oneIn(2)) {
            SessionWorkload.NAMES.stream()
                    .map(this::name)
                    .filter(Leadership::isLeader)
                    .forEach(name -> outlastTheDrain(name.admit()));
        }
    }

    public void ended() {
        detached = true;
        run.clients.remove(this);
    }

    long pid() {
        return node.settings().pid();
    }

    /** Returns the session whose lease holds, or 0. */
    long session() {
        SessionLease session = coordinator.session();
        return session == null || session.held() == null ? 0 : session.id();
    }

    /** Returns the session, also while it is suspended, or 0. */
    private long openSession() {
        SessionLease session = coordinator.session();
        return session == null ? 0 : session.id();
    }

    /** Returns the state that this process has applied. */
    SessionModel model() {
        return table.model();
    }

    Leadership name(String name) {
        return coordinator.leaderships().find(name).orElseThrow();
    }

    /** Returns what this process may act under now. */
    List<Holding> holdings() {
        return holdings.stream()
                .filter(holding -> holding.valid().getAsBoolean())
                .toList();
    }

    void granted(Holding holding) {
        run.granted(holding);
        holdings.add(holding);
        highestToken = Math.max(highestToken, holding.token());
    }

    int backlog() {
        return pending.values().stream().mapToInt(Integer::intValue).sum();
    }

    boolean isIdle() {
        SessionStatus status = coordinator.status();
        return status.session() != 0
                && status.locksHeld() == 0
                && status.locksWaiting() == 0
                && locks.haveEnded()
                && keys.areForgotten()
                && model().dueKeys(host.now().wallMillis()).isEmpty()
                && model().locks.values().stream().allMatch(lock -> lock.holder() == null);
    }

    void within(long boundNanos, Runnable action) {
        after(run.random.nextLong(Math.max(1, boundNanos)), action);
    }

    void after(long nanos, Runnable action) {
        thread.schedule(
                () -> {
                    if (!detached) {
                        action.run();
                    }
                },
                Math.max(0, nanos),
                TimeUnit.NANOSECONDS);
    }

    private LeadershipListener listener(String name) {
        return new LeadershipListener() {
            private boolean elected;

            @Override
            public void elected(Tenure tenure) {
                alternate(true);
                long token = tenure.fencingToken();
                run.check(
                        !releasedTokens.contains(token) || !name(name).holdsLease(token),
                        "%s resumes token %s after its release",
                        name,
                        token);
                Holding holding =
                        new Holding(name, openSession(), token, () -> name(name).holdsLease(token));
                if (electedTokens.add(token)) {
                    granted(holding);
                }
            }

            @Override
            public void revoked(Tenure tenure, String reason) {
                alternate(false);
            }

            private void alternate(boolean next) {
                run.check(elected != next, "elected and revoked do not alternate for %s", name);
                elected = next;
            }
        };
    }

    private void act() {
        if (!run.isActive()) {
            return;
        }
        within(run.paceNanos, this::act);
        String name = run.pick(SessionWorkload.NAMES);
        switch (run.random.nextInt(13)) {
            case 0 -> name(name).resign();
            case 1 -> name(name).transferTo(1 + run.random.nextInt(4));
            case 2, 3, 4 -> work(name, name(name));
            case 5 -> node.stepAsideFromNames(run.oneIn(3));
            case 6 -> {
                if (run.changesLeaders) {
                    node.leadership().resign();
                }
            }
            case 7 -> locks.releaseByForce(run.pick(SessionWorkload.KEYS));
            default -> locks.acquire(run.pick(SessionWorkload.KEYS));
        }
    }

    /** Work that ends within the drain timeout is protected for as long as its session lasts. */
    void work(String name, Leadership leadership) {
        long session = session();
        if (!leadership.isLeader()) {
            return;
        }
        Admission work = leadership.admit();
        long token = work.fencingToken();
        if (run.oneIn(8)) {
            outlastTheDrain(work);
            return;
        }
        AtomicBoolean running = new AtomicBoolean(true);
        holdings.add(new Holding(name, session, token, () -> running.get() && session() == session));
        if (run.oneIn(3)) {
            leadership.resign();
        }
        within(Math.min(run.unitNanos, node.settings().drainTimeout().toNanos() / 2), () -> {
            try (work) {
                writes.write(new FencedWrites.Grant(token, work::bind, () -> leadership.holdsLease(token)));
                running.set(false);
            }
        });
    }

    private void outlastTheDrain(Admission work) {
        longWork.add(work);
        within(4 * run.unitNanos, () -> {
            longWork.remove(work);
            work.close();
        });
    }

    /** Nothing is held beyond the confirmed leases. */
    private void checkLease() {
        long session = session();
        run.check(session == 0 || !hasRunOut(session), "session %s is used after its lease has run out", session);
        for (Holding holding : holdings()) {
            run.check(!hasRunOut(holding.session()), "%s is held after its lease has run out", holding);
        }
    }

    private boolean hasRunOut(long session) {
        Lease lease = leases.get(session);
        return lease != null && remainingNanos(lease) <= 0;
    }

    private long remainingNanos(Lease lease) {
        return lease.sentAt().nanos() + lease.durationNanos() - host.nanos();
    }

    /** The log closes no session for which a lease that it has confirmed still holds. */
    void checkExpiry(long session) {
        Lease lease = leases.get(session);
        run.check(
                detached || lease == null || !lease.holdsAt(host.now()),
                "the log closes session %s, but has confirmed %s",
                session,
                lease);
    }

    /** A process gets on with what it has to do, whatever happens to the log. Each attempt makes a task a new one. */
    private void audit() {
        after(run.unitNanos / 2, this::audit);
        checkLease();
        writes.observeLeadership();
        List<String> tasks = new ArrayList<>();
        SessionLease current = coordinator.session();
        Lease lease = current == null ? null : current.held();
        if (current != null && lease == null) {
            tasks.add("resume or end session " + current.id() + " after renewal " + renewals);
        } else if (current != null) {
            if (host.nanos() - lease.sentAt().nanos() > current.session.durationNanos() / 5) {
                tasks.add("repeat renewal " + renewals);
            }
            model().names.forEach((name, state) -> {
                if (state.session() == current.id()
                        && !name(name).isLeader()
                        && !hasWork(state.token())
                        && longWork.isEmpty()) {
                    addTask(tasks, SessionCommand.UpdateNames.class, "take or release " + name + " " + state.token());
                }
            });
            if (!model().dueKeys(host.now().wallMillis()).isEmpty()) {
                addTask(tasks, SessionCommand.Sweep.class, "free a kept key");
            }
        }
        locks.addTasks(tasks);
        Map<String, Integer> ages = new HashMap<>();
        tasks.forEach(task -> ages.put(task, openTasks.getOrDefault(task, 0) + 1));
        ages.forEach((task, age) -> run.check(age < PATIENCE, "node %s does not %s", pid(), task));
        openTasks = ages;
    }

    private boolean hasWork(long token) {
        return holdings().stream().anyMatch(holding -> holding.token() == token);
    }

    private void addTask(List<String> tasks, Class<?> command, String task) {
        if (pending.getOrDefault(command, 0) == 0) {
            tasks.add(task + " after " + sent.get(command) + " commands");
        }
    }

    /** A process gives up only what it no longer acts under. */
    private void checkSending(SessionCommand command) {
        if (command instanceof SessionCommand.Open open) {
            run.check(open.highestToken() >= highestToken, "%s conceals token %s", open, highestToken);
        } else if (command instanceof SessionCommand.Close close) {
            checkTime(close.wallMillis());
            run.abandoned.add(close.session());
            locks.closing(close.session());
            holdings().forEach(held -> run.check(held.session() != close.session(), "%s ends %s in use", close, held));
        } else if (command instanceof SessionCommand.UpdateNames batch) {
            batch.updates().forEach(update -> releasedTokens.add(update.releasedToken()));
            batch.updates().forEach(update -> run.check(!hasWork(update.releasedToken()), "%s is in use", update));
        } else if (command instanceof SessionCommand.UpdateLock update) {
            checkTime(update.wallMillis());
        } else if (command instanceof SessionCommand.RevokeLock revoke) {
            locks.checkRevocation(revoke);
        } else if (command instanceof SessionCommand.Sweep sweep) {
            checkTime(sweep.wallMillis());
        }
    }

    private void checkTime(long wallMillis) {
        run.check(wallMillis == host.now().wallMillis(), "a command has the time %s at %s", wallMillis, host.now());
    }

    private final class Observer implements ObservedService.Observer, CheckedTable.Observer {

        @Override
        public SessionState started(SessionTable started) {
            table = new CheckedTable(started, run.history, this);
            return table;
        }

        @Override
        public void applying(long index, Command command, SessionModel next) {
            run.applying(index, command, next);
        }

        @Override
        public void expiring(long session, long wallMillis) {
            checkTime(wallMillis);
            run.expiries++;
            run.clients.forEach(client -> client.checkExpiry(session));
        }

        @Override
        public CompletableFuture<Committed> append(SessionLog log, byte[] bytes) {
            SessionCommand command = SessionModel.decode(bytes);
            checkSending(command);
            sent.merge(command.getClass(), 1, Integer::sum);
            pending.merge(command.getClass(), 1, Integer::sum);
            Runnable answered = command instanceof SessionCommand.UpdateLock update ? locks.sending(update) : () -> {};
            CompletableFuture<Committed> result = run.isActive() && run.random.nextDouble() < run.appendFailures
                    ? unknownOutcome(() -> log.append(SessionTable.SERVICE_ID, bytes))
                    : log.append(SessionTable.SERVICE_ID, bytes);
            result.whenComplete((committed, failure) -> {
                pending.merge(command.getClass(), -1, Integer::sum);
                answered.run();
            });
            return result;
        }

        /** The command is lost, arrives at once, or arrives after later ones. */
        private CompletableFuture<Committed> unknownOutcome(Runnable append) {
            switch (run.random.nextInt(3)) {
                case 0 -> append.run();
                case 1 -> within(2 * run.unitNanos, append);
                default -> {}
            }
            CompletableFuture<Committed> result = new CompletableFuture<>();
            within(
                    run.unitNanos / 4,
                    () -> result.completeExceptionally(new AppendException(AppendException.Outcome.UNKNOWN, "lost")));
            return result;
        }

        /** Loses renewals or delays their confirmations for about one duration, so that they race the expiry. */
        @Override
        public void renew(SessionLog log, Session session, Consumer<Lease> confirmed) {
            renewals++;
            firstRenewals.putIfAbsent(session, host.nanos());
            if (run.losesRenewals && run.isActive() && firstRenewals.size() > 1 && run.oneIn(8)) {
                // A late renewal of an earlier session.
                Session earlier = List.copyOf(firstRenewals.keySet()).get(firstRenewals.size() - 2);
                log.renew(earlier, lease -> record(earlier, lease));
                return;
            }
            int odds = renewedSession == session.id() ? 30 : 6;
            if (run.losesRenewals && run.now() >= disturbedUntil && run.oneIn(odds)) {
                disturbedUntil = run.now() + (long) (session.durationNanos() * run.random.nextDouble(0.7, 1.2));
                delaysConfirmations = run.oneIn(3);
            }
            renewedSession = session.id();
            if (isDisturbed() && !delaysConfirmations) {
                return;
            }
            log.renew(session, lease -> {
                Runnable deliver = () -> {
                    record(session, lease);
                    confirmed.accept(lease);
                };
                if (!isDisturbed() || !delaysConfirmations) {
                    deliver.run();
                } else if (run.oneIn(2)) {
                    after(remainingNanos(leases.getOrDefault(session.id(), lease)) + 1000, deliver);
                } else {
                    after(remainingNanos(lease) * 9 / 10, deliver);
                }
            });
        }

        private boolean isDisturbed() {
            return run.now() < disturbedUntil && run.isActive();
        }

        private void record(Session session, Lease lease) {
            double drift = node.settings().maxClockDrift();
            run.check(
                    lease.durationNanos() <= session.durationNanos() * (1 - drift) / (1 + drift) + 1,
                    "%s leaves no margin for clock drift",
                    lease);
            run.check(
                    !run.leaderExpires || lease.sentAt().nanos() >= firstRenewals.get(session),
                    "%s belongs to another session than %s",
                    lease,
                    session);
            run.check(
                    !run.expired.contains(session.id()) || !lease.holdsAt(host.now()),
                    "%s is confirmed for a closed session",
                    lease);
            checkLease();
            Lease known = leases.get(session.id());
            if (known == null || known.sentAt().nanos() < lease.sentAt().nanos()) {
                leases.put(session.id(), lease);
                after(remainingNanos(lease) + 1000, SessionClient.this::checkLease);
            }
        }

        @Override
        public boolean detach(boolean graceful) {
            long session = session();
            boolean idle = coordinator.detach(graceful);
            run.check(!idle || longWork.isEmpty(), "a node gives up its session while work is running");
            detached = true;
            run.check(holdings().isEmpty(), "a stopped node holds %s", holdings());
            if (graceful) {
                locks.checkWithdrawn(session);
            }
            return idle;
        }
    }
}
