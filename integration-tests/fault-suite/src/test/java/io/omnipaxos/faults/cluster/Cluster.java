package io.omnipaxos.faults.cluster;

import io.omnipaxos.faults.adoption.ShedLockApplication;
import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.application.Ledger;
import io.omnipaxos.faults.billing.BillingApplication;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.outbox.RelayApplication;
import io.omnipaxos.faults.shop.Bystanders;
import io.omnipaxos.faults.shop.ShopApplication;
import io.omnipaxos.faults.workload.Appends;
import io.omnipaxos.faults.workload.CronJobs;
import io.omnipaxos.faults.workload.Effects;
import io.omnipaxos.faults.workload.KeyCatalog;
import io.omnipaxos.faults.workload.KeyedWork;
import io.omnipaxos.faults.workload.PartialJobs;
import io.omnipaxos.faults.workload.Transactions;
import io.omnipaxos.faults.workload.Workload.Group;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode.Listener;
import io.omnipaxos.fixtures.Relay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The nodes, their database, and a relay on each link that a fault can cut. */
public final class Cluster implements AutoCloseable {

    /**
     * The lease in database mode, and the session duration in embedded mode. Faults are timed in this unit. With a
     * shorter one, a busy leader loses its lease whenever statements time out, which would hide unsafe renewals.
     */
    public static final Duration LEASE = Duration.ofMillis(4_500);

    /** The shop's first delay of a failback. */
    public static final Duration FAILBACK_DELAY = Duration.ofSeconds(1);

    private final Target target;
    private final Path directory;
    private final Database database;
    private final ProcessCluster<Node> processes = new ProcessCluster<>();
    private final Set<Node> retired = new HashSet<>();

    /** The properties of all nodes, including those that join later. */
    private final Map<String, Object> properties = new LinkedHashMap<>();

    private final Set<Group> groups = EnumSet.of(Group.BASIC);
    private Job.Selection work = Job.Selection.NONE;
    private boolean applicationPort;
    private Path javaHome = Path.of(System.getProperty("java.home"));
    private int versions;

    /** Starts nothing yet. The URL is that of an {@linkplain Target#EXTERNAL external} database. */
    public Cluster(Target target, String url, int size, Release release, Path directory) {
        this.target = target;
        this.directory = directory;
        this.database = switch (target) {
            case EMBEDDED, POSTGRESQL -> new PostgresDatabase();
            case MARIADB -> new MariaDbDatabase();
            case EXTERNAL -> new ExternalDatabase(url);
        };
        for (int pid = 1; pid <= size; pid++) {
            processes.add(new Node("node" + pid, directory, release));
        }
    }

    /** Adds the jobs that differ between nodes. The first node is the web node, and the others are workers. */
    public void addJobs() {
        groups.add(Group.JOBS);
        processes.node(1).set(PartialJobs.ROLE, "web");
        for (Node worker : nodesExcept(processes.node(1))) {
            worker.set(PartialJobs.ROLE, "worker");
            worker.set(PartialJobs.WORKER_CRON, CronJobs.EVERY_SECOND);
        }
        // Short outages lead to late runs, and longer ones to missed times.
        set("omnipaxos.scheduling.grace-period", LEASE);
        // Jobs that last, hang or wait for a row must not delay the others.
        set("spring.task.scheduling.pool.size", 12);
    }

    /** Adds the transactional workloads. */
    public void addTransactions(boolean fenced) {
        groups.add(Group.TRANSACTIONS);
        set(Transactions.PROPERTY, fenced ? "fenced" : "unfenced");
    }

    /** Adds the jobs with a timeout. */
    public void addTimeouts() {
        groups.add(Group.TIMEOUTS);
        set("omnipaxos.handover.drain-timeout", Duration.ofSeconds(3));
    }

    /** Adds the keyed jobs and {@code @RunOnce}. The nodes see each change of the keys one second after another. */
    public void addKeys(Recorder recorder) {
        groups.add(Group.KEYS);
        set(
                KeyedWork.ORIGIN,
                recorder.record(Kind.KEYS_ORIGIN, "keys", System.currentTimeMillis())
                        .value());
        nodes().forEach(node -> node.set(KeyedWork.LAG, nodes().indexOf(node) * 1_000));
        set("omnipaxos.scheduling.key-removal-delay", KeyCatalog.REMOVAL_DELAY);
    }

    /** Adds a state machine, to which each node appends this many commands per second. */
    public void addAppends(int rate, boolean snapshots) {
        groups.add(Group.APPENDS);
        set(Appends.RATE, rate);
        set(NodeApplication.SNAPSHOTS, snapshots);
        set("omnipaxos.storage.snapshot-after-entries", snapshots ? 2_000 : Integer.MAX_VALUE);
        if (!snapshots) {
            set("omnipaxos.storage.snapshot-after-size", "1TB");
        }
    }

    /** Lets two of five nodes decide, so that an election needs four. */
    public void useFlexibleQuorums() {
        set("omnipaxos.flexible-quorum.read-quorum-size", 4);
        set("omnipaxos.flexible-quorum.write-quorum-size", 2);
    }

    /**
     * Adds the application's work. Each run has a thread and a connection. Except in the comparison, the adoption, the
     * relays and the shop, runs outlast the drain timeout.
     */
    public void addWork(Job.Selection selection, Recorder recorder) {
        work = selection;
        recorder.record(Kind.WORK_SELECTED, selection.name(), 0);
        set(Job.Selection.PROPERTY, selection);
        if (selection == Job.Selection.ADOPTION) {
            nodes().forEach(node -> node.useApplication(ShedLockApplication.class));
            set("omnipaxos.scheduling.adopt-shedlock", true);
        } else if (selection == Job.Selection.RELAY) {
            nodes().forEach(node -> node.useApplication(RelayApplication.class));
        } else if (selection == Job.Selection.RETRIES) {
            nodes().forEach(node -> node.useApplication(BillingApplication.class));
        } else if (selection == Job.Selection.DEFAULTS) {
            nodes().forEach(node -> node.useApplication(ShopApplication.class));
            set("omnipaxos.names.preferred", Bystanders.REGION);
            set("omnipaxos.handover.failback-delay", FAILBACK_DELAY);
            preferredLeader().set("omnipaxos.leader-priority", 1);
        } else if (selection != Job.Selection.COMPARISON) {
            set("omnipaxos.handover.drain-timeout", Duration.ofMillis(300));
        }
        // The shop's bystanders occupy two threads.
        int threads = selection == Job.Selection.DEFAULTS ? 14 : 12;
        set("spring.task.scheduling.pool.size", selection.jobs().size() + threads);
    }

    /** Returns the node of the shop that failback selects. */
    public Node preferredLeader() {
        return processes.node(1);
    }

    /** Returns a version of the application that no node has had. */
    public int newVersion() {
        return ++versions;
    }

    /** Sets the feature level for the next start of each node. */
    public void setFeatureLevel(int level) {
        set("omnipaxos.feature-level", level);
    }

    /** Returns whether a lock was ever granted in a slot, as the earlier release does. */
    public boolean hasUsedSlots() {
        return hasRows("lock WHERE token > 0");
    }

    public boolean hasUsedTickets() {
        return hasRows("ticket");
    }

    private boolean hasRows(String source) {
        return database.jdbc()
                        .queryForObject(
                                "SELECT COUNT(*) FROM " + database.tables().prefix() + source, Long.class)
                > 0;
    }

    public void useSuspendingRelay() {
        set("node.suspending", true);
        set("spring.main.sources", RelayApplication.class.getPackageName() + ".SuspendingRelay");
    }

    public void useApplicationPort() {
        applicationPort = true;
    }

    private boolean hasWebServer() {
        return work == Job.Selection.DEFAULTS || (applicationPort && target == Target.EMBEDDED);
    }

    public void useVirtualThreads() {
        set("spring.threads.virtual.enabled", true);
    }

    public void useJava(Path javaHome) {
        this.javaHome = javaHome;
    }

    private void set(String property, Object value) {
        properties.put(property, value);
        processes.set(property, value);
    }

    public Set<Group> groups() {
        return groups;
    }

    public boolean hasTransactions() {
        return groups.contains(Group.TRANSACTIONS);
    }

    /** Records the rows that a job has inserted for one time. */
    public void recordRows(String job, long time, Recorder recorder) {
        Effects.recordRows(database.jdbc(), database.tables().prefix(), job, time, recorder);
    }

    /** Records what the transactional workloads have left in the database. */
    public void recordEffects(Recorder recorder) {
        if (hasTransactions()) {
            Effects.recordState(database.jdbc(), database.tables().prefix(), recorder);
        }
        if (work != Job.Selection.NONE) {
            Ledger.recordRows(database.jdbc(), recorder);
        }
        if (groups.contains(Group.KEYS)) {
            Effects.recordKeyRows(database.jdbc(), database.tables().prefix(), recorder);
        }
    }

    /** Starts the database and the relays, and configures the nodes. */
    public void open(Path history) {
        database.open(
                processes.node(1).release(), nodes().stream().map(Node::name).toList());
        if (work != Job.Selection.NONE) {
            Ledger.createTables(database.jdbc());
        }
        if (target == Target.POSTGRESQL) {
            postgres().createStandby();
        }
        set(Group.PROPERTY, groups.stream().map(Group::name).collect(Collectors.joining(",")));
        set("node.history", history);
        set("node.aims", directory);
        set("node.table-prefix", database.tables().prefix());
        set("spring.application.name", "fault-suite");
        set("spring.main.banner-mode", "off");
        set(
                "spring.datasource.hikari.maximum-pool-size",
                switch (work) {
                    case ADOPTION, RELAY, RETRIES -> 10;
                    case DEFAULTS -> 25;
                    default -> 4 + work.jobs().size();
                });
        if (!hasWebServer()) {
            set("spring.main.web-application-type", "none");
        }
        if (work != Job.Selection.DEFAULTS && !groups.contains(Group.APPENDS)) {
            // Often enough that restarted nodes need a snapshot.
            set("omnipaxos.storage.snapshot-after-entries", 300);
        }
        if (groups.stream().anyMatch(Group::hasTransactions)) {
            // Recorded releases reject this property.
            set("omnipaxos.fencing.table-name", database.tables().prefix() + "fence");
        }
        if (target == Target.EMBEDDED) {
            configureEmbeddedMode();
        } else {
            nodes().forEach(this::configureDatabaseMode);
        }
    }

    private void configureEmbeddedMode() {
        processes.connectThroughRelays(listener());
        nodes().forEach(node -> node.useDatabase(database.url(database.address().getPort(), user(node))));
        // Two seconds under the load of the appends: a busy machine then ends few leaderships, and the faults end many.
        setTimeout("omnipaxos.election-tick-timeout", groups.contains(Group.APPENDS) ? 40 : 20);
        setTimeout("omnipaxos.session.duration", LEASE);
    }

    private Listener listener() {
        return hasWebServer() ? Listener.WEB_SERVER : Listener.PEER_SERVER;
    }

    /** Adds a node that joins through the oldest one when it starts. It has no relays, and the first node's database user. */
    public Node addJoiningNode() {
        Node oldest = nodes().getFirst();
        int pid = processes.nodes().size() + 1;
        Node node = processes.add(new Node("node" + pid, directory, oldest.release()));
        properties.forEach(node::set);
        node.embed(pid, listener());
        node.set("omnipaxos.join", oldest.url());
        node.useDatabase(database.url(database.address().getPort(), user(processes.node(1))));
        return node;
    }

    /** Leaves a former member out of the {@link #nodes}. */
    public void retire(Node node) {
        retired.add(node);
    }

    public int pid(Node node) {
        return processes.pid(node);
    }

    private void configureDatabaseMode(Node node) {
        Relay relay = new Relay(0, database.address());
        node.links().add(relay);
        node.useDatabase(database.url(relay.port(), user(node)));
        node.set("omnipaxos.mode", "database");
        node.set("omnipaxos.database.table-prefix", database.tables().prefix());
        setTimeout("omnipaxos.lease.duration", LEASE);
    }

    private boolean hasDefaultTimeouts() {
        return work == Job.Selection.RELAY || work == Job.Selection.RETRIES || work == Job.Selection.DEFAULTS;
    }

    private void setTimeout(String property, Object value) {
        if (!hasDefaultTimeouts()) {
            set(property, value);
        }
    }

    /** The nodes of the relays and of the shop share a database user, because a successor can end only the sessions of its own user. */
    private String user(Node node) {
        return (hasDefaultTimeouts() ? processes.node(1) : node).name();
    }

    public void start(Node node) {
        node.useJava(javaHome);
        node.start();
        if (target == Target.EMBEDDED) {
            // As the manual requires after the first start.
            node.set("omnipaxos.bootstrap", "never");
        }
    }

    /** Resets the database connections of the nodes, and sends their new ones to another port. */
    public void reconnect(List<Node> moving, int port) {
        for (Node node : moving) {
            node.links().forEach(link -> link.retarget(port));
            node.links().forEach(Relay::resetConnections);
        }
    }

    public Path directory() {
        return directory;
    }

    public Target target() {
        return target;
    }

    public List<Node> nodes() {
        return processes.nodes().stream()
                .filter(node -> !retired.contains(node))
                .toList();
    }

    public List<Node> nodesExcept(Node excluded) {
        return nodes().stream().filter(node -> node != excluded).toList();
    }

    public List<Relay> links() {
        return processes.links();
    }

    public ManagedDatabase database() {
        return (ManagedDatabase) database;
    }

    public PostgresDatabase postgres() {
        return (PostgresDatabase) database;
    }

    /** Keeps the log of the primary server, and stops everything. */
    @Override
    public void close() throws IOException {
        try (database) {
            processes.close();
            if (database instanceof ManagedDatabase managed && managed.server().directory() != null) {
                Files.copy(managed.server().log(), directory.resolve("database.log"));
            }
        }
    }
}
