package io.omnipaxos.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.cluster.Target;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.outbox.Damage;
import io.omnipaxos.faults.outbox.Outbox;
import io.omnipaxos.faults.outbox.Producer;
import io.omnipaxos.faults.outbox.RelayReport;
import io.omnipaxos.faults.outbox.TaskCalls;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.Relay;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Strikes an outbox relay within its transactions. The fenced task is checked, and its controls are only reported.
 *
 * <p>The nodes have the default timeouts and one database user. Each variant has its own tables, whose delivered rows have no unique key,
 * and its work ignores interrupts. Before a fault, only the leader asks for ShedLock's lock, so that all variants meet the fault.
 *
 * <ul>
 *   <li>After SIGKILL, the successor must commit before the process is replaced.
 *   <li>A short pause lasts 0.2 to 1.1 s, or up to 5.4 s in database mode.
 *   <li>During a long pause of at least 7 to 9 s, the successor must commit, although the former leader had locked its rows.
 *   <li>After {@code resign()} or SIGTERM, the former leader must leave the method before the successor enters it.
 *   <li>An outage of the database, or in embedded mode of all peer links, lasts 5 to 8 s. The relay must stop without its peers.
 * </ul>
 *
 * <p>The fenced relay must never run twice at once in one process. A full batch takes at least 0.5 s. The time from the election counts
 * from the successor's last sample without a lease, of which it takes one every 2 ms.
 */
final class RelayScenario {

    private enum Strike {
        KILL,
        SHORT_PAUSE,
        LONG_PAUSE,
        RESIGNATION,
        SIGTERM,
        DATABASE_OUTAGE,
        PEER_OUTAGE
    }

    private final Run run;
    private final Producer producer;
    private final JdbcTemplate jdbc;
    private final boolean embedded;
    private final RelayReport report = new RelayReport();

    private RelayScenario(Run run, Producer producer) {
        this.run = run;
        this.producer = producer;
        this.jdbc = run.cluster().database().jdbc();
        this.embedded = run.cluster().target() == Target.EMBEDDED;
    }

    /** Throws an {@link AssertionError} at the first violation. */
    static void run(Settings settings) throws IOException {
        RelayReport report = Scenario.onNewCluster(settings, "relay", run -> {
            Outbox.createTables(run.cluster().database().jdbc());
            run.start(run.cluster().nodes());
            DatabaseServer server = run.cluster().database().server();
            try (Producer producer = new Producer(server.url(server.administrator()))) {
                return new RelayScenario(run, producer).injectFaults(settings);
            }
        });
        System.out.println(report);
    }

    private RelayReport injectFaults(Settings settings) throws IOException, SQLException {
        List<Strike> strikes = Stream.of(Strike.values())
                .filter(strike -> embedded || strike != Strike.PEER_OUTAGE)
                .toList();
        Deck<Strike> deck = new Deck<>(strikes, run.random());
        awaitRecovery();
        long end = System.nanoTime() + settings.duration().toNanos();
        int count = Math.max(settings.count(), strikes.size());
        for (int number = 1; number <= count || System.nanoTime() < end; number++) {
            Strike strike = deck.draw();
            Node leader = aim(strike);
            long struck =
                    run.recorder().record(Kind.FAULT, strike.name(), number).start();
            System.out.println(number + " " + strike + " under " + leader.source());
            inject(strike, leader, struck);
            boolean isOutage = strike == Strike.DATABASE_OUTAGE || strike == Strike.PEER_OUTAGE;
            check(strike, isOutage ? System.nanoTime() : struck);
        }
        System.out.println("Passed with " + producer.acknowledged().size() + " rows\n");
        return report;
    }

    /** Gives all variants a full batch on the leader, and returns that node once the fenced relay has locked rows. */
    private Node aim(Strike strike) throws IOException {
        List<Node> followers = run.cluster().nodesExcept(run.leader());
        for (Node follower : followers) {
            follower.activate(Condition.SHEDLOCK_STANDBY);
        }
        run.proceed(0.1, 0.3);
        await("the relay has locked rows").atMost(Progress.BOUND).until(() -> {
            producer.insertBatch();
            run.proceed(0.06);
            return strike == Strike.LONG_PAUSE ? pauseIfLocked(run.leader()) : Outbox.FENCED.isLocked(jdbc);
        });
        for (Node follower : followers) {
            follower.deactivate(Condition.SHEDLOCK_STANDBY);
        }
        return run.leader();
    }

    /** Pauses first, so that the transaction cannot end between the probe and the pause. */
    private boolean pauseIfLocked(Node leader) {
        leader.pause();
        boolean locked = Outbox.FENCED.isLocked(jdbc);
        if (!locked) {
            leader.resume();
        }
        return locked;
    }

    private void inject(Strike strike, Node leader, long struck) throws IOException, SQLException {
        switch (strike) {
            case KILL -> {
                leader.kill();
                reportTakeover(awaitSuccessor(Kind.RELAY_COMMITTED, leader, struck), leader, struck);
                run.start(List.of(leader));
            }
            case SHORT_PAUSE -> {
                leader.pause();
                // Shorter or a little longer than the default lease, so that the leadership may last, lapse or move.
                run.proceed(0.04, embedded ? 0.25 : 1.2);
                leader.resume();
            }
            case LONG_PAUSE -> {
                run.proceed(1.5, 2);
                awaitSuccessor(Kind.RELAY_COMMITTED, leader, struck);
                leader.resume();
            }
            case RESIGNATION -> {
                leader.activate(Condition.RESIGNATION);
                awaitHandover(leader, struck);
            }
            case SIGTERM -> {
                run.stop(List.of(leader));
                awaitHandover(leader, struck);
                run.start(List.of(leader));
            }
            case DATABASE_OUTAGE -> Fault.DATABASE_OUTAGE.inject(run);
            case PEER_OUTAGE -> {
                run.cluster().links().forEach(link -> link.cut(Relay.Fault.HANG));
                run.proceed(1.2, 1.7);
                run.awaitHistory(
                        "no relay runs without a quorum", history -> running().isEmpty());
                run.cluster().links().forEach(Relay::mend);
            }
        }
    }

    private Event awaitSuccessor(Kind kind, Node former, long since) {
        return run.awaitEvent(
                "the successor of " + former.source() + " records " + kind,
                since,
                event -> is(event, kind, Outbox.FENCED) && !event.isFrom(former.name()));
    }

    private void awaitHandover(Node former, long since) {
        Event entry = awaitSuccessor(Kind.RELAY_ENTERED, former, since);
        assertThat(TaskCalls.openBefore(entry.start(), run.history().read()))
                .as("the relays that still ran when the successor began")
                .doesNotContain(former.source());
    }

    private void reportTakeover(Event commit, Node former, long since) {
        long elected = run.awaitEvent("an election", since, event -> event.kind() == Kind.HOLD)
                .start();
        long entered = awaitSuccessor(Kind.RELAY_ENTERED, former, since).start();
        RelayReport.Takeover takeover = new RelayReport.Takeover(
                (entered - elected) / 1e6, (commit.start() - elected) / 1e6, (commit.end() - elected) / 1e6);
        System.out.println("  " + commit.source() + " " + takeover);
        report.add(takeover);
    }

    private void check(Strike strike, long since) {
        List<Long> due = awaitRecovery();
        for (Outbox outbox : Outbox.values()) {
            Damage damage = Damage.of(due, outbox.deliveries(jdbc));
            if (outbox == Outbox.FENCED) {
                assertThat(damage).as("the fenced relay after " + strike).isEqualTo(Damage.NONE);
            }
            report.add(strike.name(), outbox, damage, awaitCommit(outbox, since).end() - since);
        }
    }

    /** Waits until each variant has caught up and one fenced relay runs. Returns the ids that must have been delivered. */
    private List<Long> awaitRecovery() {
        long now = System.nanoTime();
        Stream.of(Outbox.values()).forEach(outbox -> awaitCommit(outbox, now));
        List<Long> due = producer.acknowledged();
        for (Outbox outbox : Outbox.values()) {
            run.awaitHistory(outbox + " catches up", history -> outbox.oldest(jdbc) > due.get(due.size() - 1));
        }
        run.awaitHistory(
                "exactly one relay runs, on the leader",
                history -> running().equals(Set.of(run.leader().source())));
        return due;
    }

    private Set<String> running() {
        Set<String> open = TaskCalls.openBefore(System.nanoTime(), run.history().read());
        open.retainAll(run.cluster().nodes().stream().map(Node::source).toList());
        return open;
    }

    private Event awaitCommit(Outbox outbox, long since) {
        return run.awaitEvent(outbox + " commits", since, event -> is(event, Kind.RELAY_COMMITTED, outbox));
    }

    private static boolean is(Event event, Kind kind, Outbox outbox) {
        return event.kind() == kind && event.subject().equals(outbox.name());
    }
}
