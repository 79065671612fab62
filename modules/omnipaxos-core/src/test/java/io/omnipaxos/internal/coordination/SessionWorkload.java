package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.coordination.session.Placement;
import io.omnipaxos.internal.service.session.LockTable.Request;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Random use of names and locks by simulated processes, on any log, with the checks that span processes. */
public final class SessionWorkload {

    static final List<String> NAMES = List.of("a", "b", "c");
    static final List<String> KEYS = List.of("x", "y");

    private static final int RANDOM_COMMANDS = 100;

    final Random random;
    final long unitNanos;
    final CoordinationSettings settings;
    final ModelHistory history;
    final List<SessionClient> clients = new ArrayList<>();

    /** Each run draws how busy its processes are, whether the leader resigns, and whether renewals and appends fail. */
    final long paceNanos;

    final boolean losesRenewals;
    final boolean changesLeaders;
    final double appendFailures;
    final boolean declaresKeys;
    boolean leaderExpires;
    int expiries;

    /** The tokens of the cluster's leaderships that were observed. */
    final NavigableSet<Long> clusterTokens = new TreeSet<>();

    /** The request to which the log has granted each token of a lock. */
    final Map<Long, Request> grantedTo = new HashMap<>();

    /** The tokens that the log has revoked. */
    final Set<Long> revoked = new HashSet<>();

    /** The requests that found their key taken at one of their log entries. */
    final Set<Request> denied = new HashSet<>();

    /** The sessions whose own process has sent a close, and those that the log has closed instead. */
    final Set<Long> abandoned = new HashSet<>();

    final Set<Long> expired = new HashSet<>();

    private final LongSupplier now;
    private final long untilNanos;
    private final Consumer<String> broken;
    private final BooleanSupplier guaranteed;
    private final Map<String, Long> highestTokens = new HashMap<>();
    private long highestIndex;
    private int grants;

    /** A name or lock that a process has been given, and whether the process may act under it. */
    record Holding(String resource, long session, long token, BooleanSupplier valid) {
        @Override
        public String toString() {
            return resource + " with token " + token;
        }
    }

    /**
     * @param now true time
     * @param untilNanos when the processes stop making calls
     * @param unitNanos the scale of all durations, about an election timeout
     * @param guaranteed false once the log has lost commits; the tables must still follow the model then
     */
    public SessionWorkload(
            long seed,
            LongSupplier now,
            long untilNanos,
            long unitNanos,
            BooleanSupplier guaranteed,
            Consumer<String> broken) {
        this.random = new Random(new SplittableRandom(~seed).nextLong());
        this.now = now;
        this.untilNanos = untilNanos;
        this.unitNanos = unitNanos;
        this.guaranteed = guaranteed;
        this.broken = broken;
        this.history = new ModelHistory(broken);
        this.paceNanos = unitNanos * pick(List.of(1, 2, 6)) / 2;
        this.losesRenewals = random.nextBoolean();
        this.changesLeaders = random.nextBoolean();
        this.appendFailures = pick(List.of(0.0, 0.05, 0.2));
        this.declaresKeys = seed % 5 == 4;
        // Short sessions expire within the short faults of a scenario.
        this.settings = new CoordinationSettings(
                Duration.ofNanos(unitNanos * pick(List.of(1, 2, 3, 6, 6))),
                Duration.ofNanos(unitNanos),
                10,
                10,
                10,
                100,
                Map.of("c", new Placement(Set.of(1L + random.nextInt(3)), Set.of())));
        new ModelHistory(broken).applyRandomCommands(random, RANDOM_COMMANDS);
    }

    /** Declares that the cluster's leader expires the sessions, as it does among peers. */
    public void expiredByTheLeader() {
        leaderExpires = true;
    }

    public SessionClient join(Host host) {
        SessionClient client = new SessionClient(this, host);
        clients.add(client);
        return client;
    }

    /** Returns how often a name or lock was granted. */
    public int grants() {
        return grants;
    }

    /** Returns how often a node has tried to close a session that was not renewed. */
    public int expiries() {
        return expiries;
    }

    /** Returns the number of appended commands that have no result yet. */
    public int backlog() {
        return clients.stream().mapToInt(SessionClient::backlog).sum();
    }

    public Duration sessionDuration() {
        return settings.sessionDuration();
    }

    /** Returns the session of each node, or 0. */
    public Map<Long, Long> sessions() {
        Map<Long, Long> sessions = new TreeMap<>();
        clients.forEach(client -> sessions.put(client.pid(), client.session()));
        return sessions;
    }

    public boolean isOpen(long session) {
        return history.latest().model().sessions.containsKey(session);
    }

    /** Returns whether each name is held by one of these nodes. */
    public boolean namesAreHeldBy(LongPredicate nodes) {
        return NAMES.stream()
                .allMatch(name -> clients.stream()
                        .anyMatch(client ->
                                nodes.test(client.pid()) && client.name(name).isLeader()));
    }

    /** Returns what is not yet as it must be once faults and calls have ended, or null. */
    public @Nullable String unsettled(LongPredicate isMember) {
        SessionModel model = history.latest().model();
        for (SessionClient client : clients) {
            if (isMember.test(client.pid()) && !client.isIdle()) {
                return "node " + client.pid() + " remains at " + client.coordinator.status() + " with " + model;
            }
        }
        if (guaranteed.getAsBoolean() && !sessions().values().containsAll(model.sessions.keySet())) {
            return "a session that no process uses stays open: " + model;
        }
        return namesAreHeldBy(pid -> true) ? null : "a name has no holder: " + model;
    }

    long now() {
        return now.getAsLong();
    }

    boolean isActive() {
        return now() < untilNanos;
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    <T> T pick(List<T> choices) {
        return ModelHistory.pick(random, choices);
    }

    void check(boolean holds, String otherwise, Object... arguments) {
        if (!holds && guaranteed.getAsBoolean()) {
            broken.accept(String.format(otherwise, arguments));
        }
    }

    /** A name or lock has one holder, and its tokens rise. */
    void granted(Holding holding) {
        if (!holding.valid.getAsBoolean()) {
            return;
        }
        grants++;
        Long before = highestTokens.put(holding.resource, holding.token);
        check(before == null || before < holding.token, "%s follows token %s", holding, before);
        for (SessionClient client : clients) {
            for (Holding other : client.holdings()) {
                check(!other.resource.equals(holding.resource), "two holders: %s and %s", holding, other);
            }
        }
    }

    /** No session or assignment ends in the log while its holder may act. */
    void applying(long index, Command command, SessionModel model) {
        if (index <= highestIndex) {
            return;
        }
        highestIndex = index;
        model.locks.values().forEach(lock -> grantedTo.put(lock.token(), lock.holder()));
        model.locks.values().stream().filter(SessionModel.Lock::revoked).forEach(lock -> revoked.add(lock.token()));
        SessionCommand decoded = SessionModel.decode(command.payload());
        if (decoded instanceof SessionCommand.Close close && !abandoned.contains(close.session())) {
            expired.add(close.session());
            clients.forEach(client -> client.checkExpiry(close.session()));
            check(
                    !leaderExpires || command.fencingToken() != 0,
                    "%s lacks the token of the leader that sent it",
                    close);
        } else if (decoded instanceof SessionCommand.UpdateLock update) {
            Request request = new Request(update.session(), update.request());
            SessionModel.Lock lock = model.locks.get(update.key());
            if (lock != null && !request.equals(lock.holder())) {
                denied.add(request);
            }
        }
        for (SessionClient client : clients) {
            long session = client.session();
            check(
                    session == 0 || model.sessions.containsKey(session),
                    "session %s has a lease, but is closed at index %s",
                    session,
                    index);
            for (Holding holding : client.holdings()) {
                check(model.isAssigned(holding.token), "%s is in use, but ended at index %s", holding, index);
            }
        }
    }
}
