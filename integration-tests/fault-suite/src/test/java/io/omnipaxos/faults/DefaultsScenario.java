package io.omnipaxos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.outbox.Damage;
import io.omnipaxos.faults.shop.Customers;
import io.omnipaxos.faults.shop.Incident;
import io.omnipaxos.faults.shop.Incident.Type;
import io.omnipaxos.faults.shop.Outcome;
import io.omnipaxos.faults.shop.ShopApplication;
import io.omnipaxos.faults.shop.ShopJob;
import io.omnipaxos.faults.shop.ShopJob.Guard;
import io.omnipaxos.faults.shop.ShopReport;
import io.omnipaxos.faults.shop.ShopTables;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.Relay;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Strikes a shop with the default settings of embedded mode while all its long jobs run on the leader. */
final class DefaultsScenario {

    private static final int ATTEMPTS_TO_AIM = 3;

    private final Run run;
    private final List<Node> nodes;
    private final ShopTables tables;
    private final Customers customers;
    private final ShopReport report = new ShopReport();
    private final List<String> violations = new ArrayList<>();

    /** The choices for one fault. They are drawn together, so that timing does not affect what a seed selects. */
    private record Strike(Incident incident, int follower, Relay.Fault cut, Duration delay) {}

    private DefaultsScenario(Run run, ShopTables tables, Customers customers) {
        this.run = run;
        this.nodes = run.cluster().nodes();
        this.tables = tables;
        this.customers = customers;
    }

    /** Throws an {@link AssertionError} as soon as the cluster does not recover, and at the end if a job has violated a rule. */
    static void run(Settings settings) throws IOException {
        int faults = Scenario.onNewCluster(settings, "defaults", run -> {
            DatabaseServer server = run.cluster().database().server();
            try (var connection = new SingleConnectionDataSource(server.url(server.administrator()), true)) {
                ShopTables tables = new ShopTables(new JdbcTemplate(connection));
                tables.create();
                List<Node> nodes = run.cluster().nodes();
                run.start(nodes);
                try (Customers customers =
                        new Customers(nodes.stream().map(Node::url).toList())) {
                    return new DefaultsScenario(run, tables, customers).injectFaults(settings);
                }
            }
        });
        System.out.println("Passed with " + faults + " faults");
    }

    private int injectFaults(Settings settings) throws IOException {
        List<Incident> plan = settings.plan();
        Deck<Type> deck = new Deck<>(Type.round(), run.random());
        int count = Math.max(settings.count(), plan.isEmpty() ? Type.round().size() : plan.size());
        int number = 0;
        try {
            awaitRecovery(Instant.now());
            long end = System.nanoTime() + settings.duration().toNanos();
            while (number < count || System.nanoTime() < end) {
                Incident incident =
                        plan.isEmpty() ? Incident.draw(deck.draw(), run.random()) : plan.get(number % plan.size());
                String title = ++number + " " + incident;
                Outcome outcome = suffer(
                        title,
                        new Strike(
                                incident,
                                run.random().nextInt(nodes.size() - 1),
                                run.anyOf(List.of(Relay.Fault.values())),
                                Duration.ofMillis(run.random().nextInt(1_700, 2_700))));
                report.add(plan.isEmpty() ? incident.type().toString() : incident.toString(), outcome);
                check(title, outcome);
            }
        } catch (ConditionTimeoutException stuck) {
            System.out.println("  responses: " + customers.takeStatuses());
            throw stuck;
        } finally {
            System.out.println("\n" + report);
        }
        assertThat(violations).as("violations").isEmpty();
        return number;
    }

    private Outcome suffer(String title, Strike strike) throws IOException {
        Incident incident = strike.incident();
        long since = System.nanoTime();
        Optional<Node> replaced =
                incident.type() == Type.EMPTY_DISK ? Optional.of(replaceDisk(strike)) : Optional.empty();
        Node leader = aim(strike);
        String source = leader.source();
        System.out.println(title + " under " + source + " at " + Instant.now());
        Instant struck = Instant.now();
        inject(strike, leader);
        Instant removed = Instant.now();
        awaitRecovery(removed);
        awaitEndOfRuns(incident);
        replaced.ifPresent(node -> run.awaitState(node, NodeApplication.READY, since));
        Map<ShopJob, Damage> damage = new HashMap<>();
        Map<ShopJob, Duration> takeovers = new HashMap<>();
        for (ShopJob job : ShopJob.ALL) {
            damage.put(job, tables.damage(job));
            tables.takeover(job, source).ifPresent(time -> takeovers.put(job, Duration.between(struck, time)));
        }
        if (replaced.isPresent()) {
            // The readmission may have waited for the runs.
            awaitRecovery(Instant.now());
        }
        return new Outcome(incident, Duration.between(struck, removed), damage, takeovers);
    }

    /** Leaves the new process cut off, so that it returns in mid-run however long it takes to start. */
    private Node replaceDisk(Strike strike) throws IOException {
        Node follower = run.cluster().nodesExcept(gather()).get(strike.follower());
        follower.process().kill();
        follower.deleteStorage();
        follower.links().forEach(link -> link.cut(Relay.Fault.REFUSE));
        long since = System.nanoTime();
        run.cluster().start(follower);
        run.awaitState(follower, ShopApplication.STARTED, since);
        return follower;
    }

    /** Returns the leader once all jobs are in mid-run on it. On a busy machine, the leadership can move before that. */
    private Node aim(Strike strike) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_TO_AIM; attempt++) {
            Node leader = gather();
            startJobs(leader, strike);
            if (running(leader) == ShopJob.ALL.size() && holdsBoth(leader)) {
                return leader;
            }
            System.out.println("Not all jobs run on the leader. Trying again");
            awaitEndOfRuns(strike.incident());
        }
        throw new AssertionError("The jobs do not stay on one leader, even without a fault");
    }

    private Node gather() {
        return bounded("the leader holds the name")
                .until(() -> connected().filter(this::holdsBoth).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private void startJobs(Node leader, Strike strike) throws IOException {
        List<Node> followers = run.cluster().nodesExcept(leader);
        for (Node follower : followers) {
            follower.activate(Condition.SHEDLOCK_STANDBY);
        }
        // Shortly before the polling jobs are due, so that all runs begin together.
        Run.proceed(Duration.ofMillis(Math.floorMod(800 - System.currentTimeMillis(), 1_000)));
        tables.replaceItems(strike.incident().items());
        ask(leader, "/nightly");
        Run.proceed(strike.delay());
        for (Node follower : followers) {
            follower.deactivate(Condition.SHEDLOCK_STANDBY);
        }
    }

    private void inject(Strike strike, Node leader) throws IOException {
        switch (strike.incident().type()) {
            case PAUSE -> pause(leader, strike);
            case FOLLOWER_PAUSE -> pause(run.cluster().nodesExcept(leader).get(strike.follower()), strike);
            case OUTAGE -> cut(run.cluster().links(), strike);
            case CUT_OFF -> cut(leader.links(), strike);
            case KILL -> {
                leader.process().kill();
                Run.polling("the other nodes finish the polled items")
                        .atMost(Progress.BOUND)
                        .until(() -> ShopJob.ALL.stream()
                                .filter(job -> job.guard() != Guard.SHEDLOCK)
                                .noneMatch(this::hasBacklog));
                run.start(List.of(leader));
            }
            case BURST -> customers.burst();
            case EMPTY_DISK -> run.cluster().links().forEach(Relay::mend);
        }
    }

    private static void pause(Node node, Strike strike) {
        node.process().pause();
        Run.proceed(strike.incident().length());
        node.process().resume();
    }

    private static void cut(List<Relay> links, Strike strike) {
        System.out.println("  links: " + strike.cut());
        links.forEach(link -> link.cut(strike.cut()));
        Run.proceed(strike.incident().length());
        links.forEach(Relay::mend);
    }

    private void awaitRecovery(Instant since) {
        bounded("the cluster serves the continuing requests").until(() -> customers.areServedAfter(since));
        bounded("each key runs again").until(() -> tables.allTenantsExportedAfter(since));
    }

    private void awaitEndOfRuns(Incident incident) {
        bounded("the polling jobs finish their items, and all runs end")
                .atMost(Progress.BOUND.plus(incident.work()))
                .until(() -> ShopJob.ALL.stream().noneMatch(this::hasBacklog)
                        && connected().allMatch(node -> running(node) == 0));
    }

    private void check(String title, Outcome outcome) {
        System.out.println("  " + outcome + ", responses: " + customers.takeStatuses());
        for (String violation : outcome.violations()) {
            System.out.println("  VIOLATION: " + violation);
            violations.add(title + ": " + violation);
        }
        assertThat(tables.repeatedExports())
                .as("times that a key or a short job committed twice")
                .isEmpty();
        assertThat(tables.repeatedSales())
                .as("sales that overlapped under one lock")
                .isEmpty();
    }

    private boolean hasBacklog(ShopJob job) {
        return job.work().polls() && !tables.openItems(job).isEmpty();
    }

    private Stream<Node> connected() {
        return nodes.stream().filter(node -> !node.links().stream().allMatch(Relay::isCut));
    }

    private boolean holdsBoth(Node node) {
        return Boolean.parseBoolean(ask(node, "/gather"));
    }

    private int running(Node node) {
        return Integer.parseInt(ask(node, "/running"));
    }

    /** Retries, because the server may have closed a pooled connection. */
    private String ask(Node node, String path) {
        return bounded(node.name() + " responds to " + path)
                .pollDelay(Duration.ZERO)
                .ignoreException(CompletionException.class)
                .until(() -> customers.post(node.url(), path).join(), response -> response.statusCode() == 200)
                .body();
    }

    private ConditionFactory bounded(String description) {
        return Run.polling(description).atMost(Progress.BOUND).failFast(() -> nodes.forEach(Run::requireAlive));
    }
}
