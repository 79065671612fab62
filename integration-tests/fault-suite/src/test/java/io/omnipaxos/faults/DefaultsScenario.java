package io.omnipaxos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.cluster.Cluster;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.outbox.Damage;
import io.omnipaxos.faults.shop.Activity;
import io.omnipaxos.faults.shop.Customers;
import io.omnipaxos.faults.shop.Incident;
import io.omnipaxos.faults.shop.Incident.Type;
import io.omnipaxos.faults.shop.Outcome;
import io.omnipaxos.faults.shop.Outcome.Loss;
import io.omnipaxos.faults.shop.ShopApplication;
import io.omnipaxos.faults.shop.ShopJob;
import io.omnipaxos.faults.shop.ShopJob.Guard;
import io.omnipaxos.faults.shop.ShopJob.Work;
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
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Strikes a shop with the default settings of embedded mode while all its long jobs run on the leader.
 *
 * <p>Three nodes have their peers on Tomcat's port. Each receives eight requests per second to an {@code @Exclusive} method that waits up
 * to 30 s, and a keyed job runs for six tenants every 3 s. A long job writes an item every 250 ms for at least 7 s, and has no
 * {@code rerunInterrupted}. A short fenced job runs every second under both leaderships, so a successor soon fences out the former holder.
 * Each node also has bystanders that never end by themselves: a lock, a preferred name with callbacks, and a fenced run under that name.
 * The leader has a task too. The first node has a higher priority, and the failback delay is 1 s.
 *
 * <p>A fault strikes about 2 s into the runs, while the leader also holds the name and ShedLock's locks. {@link Incident} has the lengths
 * and frequencies of the faults:
 *
 * <ul>
 *   <li>{@code pause} suspends the leader, and {@code follower-pause} a follower.
 *   <li>{@code follower-stall} blocks the writes to the disks of both followers.
 *   <li>{@code outage} makes all peer links refuse connections, hang or drop data, and {@code cut-off} those of the leader.
 *   <li>{@code kill} sends the leader SIGKILL. Its relays still accept connections, so the followers cannot tell that it has ended.
 *   <li>{@code burst} sends each node 1,000 further requests, each for another lock.
 *   <li>{@code empty-disk} restarts a follower without its storage.
 *   <li>{@code failback} returns the first node from a cut-off, after which it must become the leader.
 * </ul>
 *
 * <p>The cluster has recovered when nine in ten requests succeed, each key has committed a later time, the polling jobs have finished their
 * items, and a replaced node votes again.
 */
final class DefaultsScenario {

    private static final int ATTEMPTS_TO_AIM = 3;

    /** Each failback doubles the next delay, up to this. */
    private static final Duration LONGEST_FAILBACK_DELAY = Cluster.FAILBACK_DELAY.multipliedBy(64);

    private final Run run;
    private final List<Node> nodes;
    private final ShopTables tables;
    private final Customers customers;
    private final ShopReport report = new ShopReport();

    /** The choices for one fault. They are drawn together, so that timing does not affect what a seed selects. */
    private record Strike(Incident incident, int follower, Relay.Fault cut, Duration delay) {}

    private DefaultsScenario(Run run, ShopTables tables, Customers customers) {
        this.run = run;
        this.nodes = run.cluster().nodes();
        this.tables = tables;
        this.customers = customers;
    }

    /** Throws an {@link AssertionError} as soon as the cluster does not recover, and at the end if a rule was violated. */
    static void run(Settings settings) throws IOException {
        play(settings, outcomes -> {
            assertThat(violations(outcomes)).as("violations").isEmpty();
            System.out.println("Passed with " + outcomes.size() + " faults");
        });
    }

    /** Plays the same faults on a release and on the current version. Only the latter must satisfy the rules. */
    static void compare(Settings release, Settings current) throws IOException {
        List<Outcome> control = play(release, outcomes -> {});
        play(current, outcomes -> {
            System.out.println(ShopReport.sideBySide(release.firstRelease().name(), control, outcomes));
            assertThat(violations(outcomes)).as("violations").isEmpty();
            for (int i = 0; i < outcomes.size(); i++) {
                assertThat(outcomes.get(i).worseThan(control.get(i)))
                        .as(
                                "jobs that did worse than the control in %s",
                                control.get(i).incident())
                        .isEmpty();
            }
        });
    }

    private static List<String> violations(List<Outcome> outcomes) {
        return outcomes.stream()
                .flatMap(outcome -> outcome.violations().stream().map(text -> outcome.incident() + ": " + text))
                .toList();
    }

    private static List<Outcome> play(Settings settings, Consumer<List<Outcome>> verdict) throws IOException {
        return Scenario.onNewCluster(settings, "defaults", run -> {
            DatabaseServer server = run.cluster().database().server();
            try (var connection = new SingleConnectionDataSource(server.url(server.administrator()), true)) {
                ShopTables tables = new ShopTables(new JdbcTemplate(connection));
                tables.create();
                List<Node> nodes = run.cluster().nodes();
                run.start(nodes);
                try (Customers customers =
                        new Customers(nodes.stream().map(Node::url).toList())) {
                    List<Outcome> outcomes = new DefaultsScenario(run, tables, customers).injectFaults(settings);
                    verdict.accept(outcomes);
                    return outcomes;
                }
            }
        });
    }

    private List<Outcome> injectFaults(Settings settings) throws IOException {
        List<Incident> plan = settings.plan();
        Deck<Type> deck = new Deck<>(Type.round(), run.random());
        int count = Math.max(settings.count(), plan.isEmpty() ? Type.round().size() : plan.size());
        List<Outcome> outcomes = new ArrayList<>();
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
                outcomes.add(outcome);
                check(outcome);
            }
        } catch (ConditionTimeoutException stuck) {
            System.out.println("  responses: " + customers.takeStatuses());
            throw stuck;
        } finally {
            System.out.println("\n" + report);
        }
        return outcomes;
    }

    private Outcome suffer(String title, Strike strike) throws IOException {
        Incident incident = strike.incident();
        long since = System.nanoTime();
        Optional<Node> replaced =
                incident.type() == Type.EMPTY_DISK ? Optional.of(replaceDisk(strike)) : Optional.empty();
        if (incident.type() == Type.FAILBACK) {
            run.cluster().preferredLeader().links().forEach(link -> link.cut(Relay.Fault.REFUSE));
        }
        Node leader = aim(strike);
        List<Node> bystanders = bystanders(strike, leader);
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
        if (incident.type() == Type.FAILBACK) {
            bounded("the preferred node leads")
                    .atMost(Progress.BOUND.plus(LONGEST_FAILBACK_DELAY))
                    .until(() -> isInProgress(Activity.TASK, run.cluster().preferredLeader()));
        }
        if (replaced.isPresent() || incident.type() == Type.FAILBACK) {
            // The readmission or the failback may have waited for the runs.
            awaitRecovery(Instant.now());
        }
        return new Outcome(incident, Duration.between(struck, removed), damage, takeovers, losses(bystanders, struck));
    }

    /** Returns the nodes that stay healthy and reach a quorum. */
    private List<Node> bystanders(Strike strike, Node leader) {
        List<Node> followers = run.cluster().nodesExcept(leader);
        return switch (strike.incident().type()) {
            case PAUSE, CUT_OFF, KILL -> followers;
            case FOLLOWER_PAUSE -> run.cluster().nodesExcept(followers.get(strike.follower()));
            case FOLLOWER_STALL -> List.of(leader);
            case EMPTY_DISK, FAILBACK -> connected().toList();
            case OUTAGE, BURST -> List.of();
        };
    }

    private List<Loss> losses(List<Node> bystanders, Instant struck) {
        History history = run.history().read();
        // A readmission or a failback waits for the runs, and then ends the leader task as any handover does.
        // It does not wait for the run that a former leader continues after its pause.
        Instant endOfRuns = tables.lastWrite(
                new ShopJob(Work.MAIL, Guard.UNNAMED),
                bystanders.stream().map(Node::source).toList());
        List<Loss> losses = new ArrayList<>();
        for (Node node : bystanders) {
            for (Activity activity : Activity.values()) {
                activity.endAfter(struck, history, node.source())
                        .filter(end -> activity != Activity.TASK || end.isBefore(endOfRuns))
                        .ifPresent(end -> losses.add(new Loss(node.source(), activity, Duration.between(struck, end))));
            }
        }
        return losses;
    }

    /** Leaves the new process cut off, so that it returns in mid-run however long it takes to start. */
    private Node replaceDisk(Strike strike) throws IOException {
        Node follower = run.cluster().nodesExcept(gather()).get(strike.follower());
        follower.kill();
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
            bounded("each node holds its lock and its name, and runs its job").until(this::bystandersWork);
            Node leader = gather();
            startJobs(leader, strike);
            if (running(leader) == ShopJob.ALL.size()
                    && holdsBoth(leader)
                    && isInProgress(Activity.TASK, leader)
                    && bystandersWork()) {
                return leader;
            }
            System.out.println("Not all jobs run on the leader. Trying again");
            awaitEndOfRuns(strike.incident());
        }
        throw new AssertionError("The jobs do not stay on one leader, even without a fault");
    }

    private boolean bystandersWork() {
        return connected()
                .allMatch(node -> Stream.of(Activity.LOCK, Activity.NAME, Activity.RUN)
                        .allMatch(activity -> isInProgress(activity, node)));
    }

    private boolean isInProgress(Activity activity, Node node) {
        return activity.isInProgress(run.history().read(), node.source());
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
            case FOLLOWER_STALL -> stall(run.cluster().nodesExcept(leader), strike);
            case OUTAGE -> cut(run.cluster().links(), strike);
            case CUT_OFF -> cut(leader.links(), strike);
            case KILL -> {
                leader.kill();
                Run.polling("the other nodes finish the polled items")
                        .atMost(Progress.BOUND)
                        .until(() -> ShopJob.ALL.stream()
                                .filter(job -> job.guard() != Guard.SHEDLOCK)
                                .noneMatch(this::hasBacklog));
                run.start(List.of(leader));
            }
            case BURST -> customers.burst();
            case EMPTY_DISK, FAILBACK -> run.cluster().links().forEach(Relay::mend);
        }
    }

    private static void pause(Node node, Strike strike) {
        node.pause();
        Run.proceed(strike.incident().length());
        node.resume();
    }

    private static void stall(List<Node> followers, Strike strike) throws IOException {
        for (Node follower : followers) {
            follower.activate(Condition.STALLED_DISK);
        }
        Run.proceed(strike.incident().length());
        for (Node follower : followers) {
            follower.deactivate(Condition.STALLED_DISK);
        }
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

    private void check(Outcome outcome) {
        System.out.println("  " + outcome + ", responses: " + customers.takeStatuses());
        outcome.violations().forEach(violation -> System.out.println("  VIOLATION: " + violation));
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
        return Run.polling(description).atMost(Progress.BOUND).failFast(() -> nodes.forEach(Node::requireAlive));
    }
}
