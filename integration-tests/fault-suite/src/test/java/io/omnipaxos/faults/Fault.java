package io.omnipaxos.faults;

import static io.omnipaxos.faults.cluster.Target.EMBEDDED;
import static io.omnipaxos.faults.cluster.Target.EXTERNAL;
import static io.omnipaxos.faults.cluster.Target.MARIADB;
import static io.omnipaxos.faults.cluster.Target.POSTGRESQL;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.cluster.Cluster;
import io.omnipaxos.faults.cluster.ManagedDatabase;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.cluster.PostgresDatabase;
import io.omnipaxos.faults.cluster.Tables;
import io.omnipaxos.faults.cluster.Target;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.StatusSampler;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.PgBouncer;
import io.omnipaxos.fixtures.Relay;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** The faults, each with the targets that it applies to. A fault repairs what it broke before it returns. */
enum Fault {
    KILL(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            run.killAndRestart(run.victim());
        }
    },

    PAUSE(Target.values()) {
        @Override
        void inject(Run run) {
            Node victim = run.victim();
            victim.pause();
            run.proceedWithout(victim);
            victim.resume();
        }
    },

    AIMED_KILL(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            run.aimed().kill(run);
        }
    },

    AIMED_PAUSE(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            run.aimed().pause(run);
        }
    },

    /** Releases locks by force again and again, also while a node that may hold them is paused. */
    FORCED_RELEASE(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            Node victim = run.victim();
            Node operator = run.anyOf(run.cluster().nodesExcept(victim));
            run.apply(operator, Condition.FORCED_RELEASE);
            run.proceed(0.3, 0.6);
            victim.pause();
            run.proceed(0.1, 1.2);
            victim.resume();
            operator.deactivate(Condition.FORCED_RELEASE);
        }
    },

    /**
     * One run of each hung job blocks in its transaction and ignores interrupts, until a run with a higher token has
     * committed. Then it writes.
     */
    HUNG_JOB(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            HungJobFault.inject(run);
        }
    },

    STOP_ONE(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            Node victim = run.victim();
            run.stop(List.of(victim));
            run.proceedWithout(victim);
            run.start(List.of(victim));
        }
    },

    STOP_ALL(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            run.stop(run.cluster().nodes());
            run.start(run.cluster().nodes());
        }
    },

    /** Restarts the nodes in turn with a new version of the application, and in every third update with the previous one. With a recorded release, updates them to the current version and rolls them back. */
    ROLLING_UPDATE(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            RollingUpdate.inject(run);
        }
    },

    /**
     * The nodes begin at feature level 3, and a rolling update raises it to that of tickets. Those of a release are updated
     * and rolled back before that. Has no effect the next time.
     */
    LOCK_SWITCH(POSTGRESQL, MARIADB, EXTERNAL) {
        @Override
        void inject(Run run) throws IOException {
            RollingUpdate.switchToTickets(run, false);
        }
    },

    /** Updates a recorded release that holds locks in slots, and so switches to tickets. Has no effect the next time. */
    LOCK_UPDATE(POSTGRESQL, MARIADB, EXTERNAL) {
        @Override
        void inject(Run run) throws IOException {
            RollingUpdate.switchToTickets(run, true);
        }
    },

    FAILED_UPDATE(Target.values()) {
        @Override
        void inject(Run run) throws IOException {
            FailedUpdate.inject(run);
        }
    },

    /** Replaces the leader's process with SIGTERM. */
    DEPLOYMENT(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws IOException {
            List<Node> leader = List.of(run.leader());
            run.stop(leader);
            run.start(leader);
        }
    },

    /** The same in the comparison, while no job computes for long. */
    SHORT_DEPLOYMENT(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws IOException, SQLException {
            DEPLOYMENT.inject(run);
        }
    },

    KILL_IN_RUN(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws IOException {
            Node leader = run.leader();
            leader.kill();
            run.start(List.of(leader));
        }
    },

    PAUSE_IN_RUN(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) {
            Node leader = run.leader();
            leader.pause();
            run.proceed(1.5, 2);
            leader.resume();
        }
    },

    /** Crashes the application's database, and starts it after more than a lease. */
    DATABASE_OUTAGE(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) {
            DatabaseServer server = run.cluster().database().server();
            server.stop();
            run.proceed(1.2, 1.7);
            server.start();
        }
    },

    /** Crashes the primary, and promotes its synchronous standby after more than a lease. All nodes follow. */
    DATABASE_FAILOVER(POSTGRESQL) {
        @Override
        void inject(Run run) {
            PostgresDatabase database = run.cluster().postgres();
            database.server().stop();
            run.proceed(1.2, 1.7);
            database.promoteStandby();
            run.cluster().reconnect(run.cluster().nodes(), database.server().port());
            database.removeFormerPrimary();
            database.createStandby();
        }
    },

    /** Holds back the data on the leader's links. In database mode, its work cannot reach the database either. */
    CUT_OFF(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) {
            List<Relay> links = run.leader().links();
            links.forEach(link -> link.cut(Relay.Fault.HANG));
            run.proceed(1.5, 2);
            links.forEach(Relay::mend);
        }
    },

    /** One run in each variant executes a statement that outlasts its timeout. */
    SLOW_STATEMENT(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws IOException {
            WorkFaults.executeSlowStatements(run);
        }
    },

    /** The links of one node, and then random links, reset and refuse connections. */
    CUT_CONNECTIONS(Target.values()) {
        @Override
        void inject(Run run) {
            partition(run, Relay.Fault.REFUSE);
        }
    },

    /** The same, but connections stay open while their data is held back or discarded. */
    SILENT_CONNECTIONS(Target.values()) {
        @Override
        void inject(Run run) {
            partition(run, run.anyOf(List.of(Relay.Fault.HANG, Relay.Fault.DROP)));
        }
    },

    /** For 30 seconds, cuts and mends single links in all ways, and kills and starts nodes meanwhile. */
    MOVING_PARTITION(EMBEDDED) {
        @Override
        void inject(Run run) {
            new MovingPartition(run).inject();
        }
    },

    /** Two nodes join, and the two oldest ones leave. */
    MEMBER_REPLACEMENT(EMBEDDED) {
        @Override
        void inject(Run run) throws IOException {
            MemberReplacement.inject(run);
        }
    },

    /** With a write quorum of two, kills three of five nodes, which the leader must survive, and then the leader. */
    MAJORITY_LOSS(EMBEDDED) {
        @Override
        void inject(Run run) throws IOException {
            Node leader = run.leader();
            List<Node> followers = run.cluster().nodesExcept(leader);
            Node last = followers.getLast();
            followers.subList(0, 3).forEach(Node::kill);
            run.awaitProgress(List.of(leader, last));
            assertThat(run.leader().name()).as("the leader of the two nodes").isEqualTo(leader.name());
            leader.kill();
            run.awaitState(last, StatusSampler.LEADERLESS, System.nanoTime());
            run.start(run.cluster().nodesExcept(last));
        }
    },

    /** Delays each write of one node, or repeatedly suspends the database server. */
    SLOW_DISK(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws IOException {
            if (run.cluster().target() == EMBEDDED) {
                impairDisk(run, Condition.SLOW_DISK);
                return;
            }
            for (int i = 0; i < 8; i++) {
                suspendServer(run, 0.05, 0.33);
                run.proceed(0.02);
            }
        }
    },

    /** Blocks the writes of one node, or suspends the database server. */
    STALLED_DISK(EMBEDDED, POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws IOException {
            if (run.cluster().target() == EMBEDDED) {
                impairDisk(run, Condition.STALLED_DISK);
            } else {
                suspendServer(run, 1, 2);
            }
        }
    },

    /** Kills one node, which starts again with an empty directory. */
    LOST_DISK(EMBEDDED) {
        @Override
        void inject(Run run) throws IOException {
            Node victim = run.victim();
            victim.kill();
            victim.deleteStorage();
            run.start(List.of(victim));
        }
    },

    /** Restarts the server after a crash or a clean shutdown. */
    DATABASE_RESTART(POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) {
            DatabaseServer server = run.cluster().database().server();
            if (run.random().nextBoolean()) {
                server.stop();
            } else {
                server.shutDown();
            }
            run.proceed(0, 1.5);
            server.start();
        }
    },

    /** Shuts the primary down, promotes its synchronous standby, and builds a new standby. */
    SWITCHOVER(POSTGRESQL) {
        @Override
        void inject(Run run) {
            PostgresDatabase database = run.cluster().postgres();
            database.server().awaitSynchronousStandby();
            database.server().shutDown();
            database.promoteStandby();
            database.removeFormerPrimary();
            run.cluster().reconnect(run.cluster().nodes(), database.server().port());
            database.createStandby();
        }
    },

    /** Cuts the synchronous standby off and promotes it, while the leader stays with the former primary. */
    FAILOVER(POSTGRESQL) {
        @Override
        void inject(Run run) {
            Cluster cluster = run.cluster();
            PostgresDatabase database = cluster.postgres();
            Node stranded = run.leader();
            database.server().awaitSynchronousStandby();
            database.replication().cut(run.anyOf(List.of(Relay.Fault.values())));
            // Longer than the statement timeout, which makes a commit visible without the standby.
            run.proceed(0.6, 1);
            database.promoteStandby();
            cluster.reconnect(cluster.nodesExcept(stranded), database.server().port());
            cluster.nodesExcept(stranded).forEach(database::terminateFormerSessions);
            run.awaitProgress(cluster.nodesExcept(stranded));
            run.proceed(1, 2);
            database.removeFormerPrimary();
            cluster.reconnect(List.of(stranded), database.server().port());
            database.createStandby();
        }
    },

    /** Requires progress through PgBouncer. The second round meets server connections that other clients have used. */
    PGBOUNCER(POSTGRESQL) {
        @Override
        void inject(Run run) {
            Cluster cluster = run.cluster();
            try (PgBouncer bouncer =
                    new PgBouncer(cluster.postgres().server(), "min_pool_size=2", "server_round_robin=1")) {
                bouncer.create();
                for (int round = 0; round < 2; round++) {
                    cluster.reconnect(cluster.nodes(), bouncer.port());
                    run.proceed(0.5);
                    run.awaitProgress();
                }
                cluster.reconnect(cluster.nodes(), cluster.postgres().server().port());
            }
        }
    },

    /** Requires progress while the application holds every other connection of each pool. */
    EXHAUSTED_POOL(POSTGRESQL, MARIADB, EXTERNAL) {
        @Override
        void inject(Run run) throws IOException {
            for (Node node : run.cluster().nodes()) {
                run.apply(node, Condition.EXHAUSTED_POOL);
            }
            run.proceed(1);
            run.awaitProgress();
            for (Node node : run.cluster().nodes()) {
                node.deactivate(Condition.EXHAUSTED_POOL);
            }
        }
    },

    /** Makes a node reconnect through a pool whose connections the application has moved to a tenant's schema. */
    TENANT_SCHEMA(POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws IOException {
            Node victim = run.victim();
            ManagedDatabase database = run.cluster().database();
            run.apply(victim, Condition.EXHAUSTED_POOL);
            // Otherwise the library could open a new connection instead of taking one from the pool.
            database.allowLogin(victim.name(), false);
            run.apply(victim, Condition.TENANT_SCHEMA);
            run.proceed(1.2, 2);
            database.allowLogin(victim.name(), true);
            run.awaitProgress();
            victim.deactivate(Condition.EXHAUSTED_POOL);
            victim.deactivate(Condition.TENANT_SCHEMA);
        }
    },

    /** Restores a dump under the running nodes. This loses commits, so the rules exempt the recorded interval. */
    RESTORE(POSTGRESQL, MARIADB) {
        @Override
        void inject(Run run) throws SQLException {
            ManagedDatabase database = run.cluster().database();
            database.dump();
            run.proceed(0.2, 1);
            long start = System.nanoTime();
            try {
                database.restore(() -> run.proceed(2, 3));
                run.proceed(2);
            } finally {
                run.recorder().record(Kind.RESTORE, "database", 0, start);
            }
            try (Connection connection = database.server().connect()) {
                for (String table : database.tables().withKeys()) {
                    run.recorder().record(Kind.KEY, table, Tables.primaryKeyColumns(connection, table));
                }
            }
        }
    };

    private final List<Target> targets;

    Fault(Target... targets) {
        this.targets = List.of(targets);
    }

    abstract void inject(Run run) throws IOException, SQLException;

    boolean appliesTo(Target target) {
        return targets.contains(target);
    }

    boolean isAimed() {
        return this == AIMED_KILL || this == AIMED_PAUSE;
    }

    /** Returns whether it is meant for runs with the application's work. */
    boolean strikesWork() {
        return List.of(
                        DEPLOYMENT,
                        SHORT_DEPLOYMENT,
                        KILL_IN_RUN,
                        PAUSE_IN_RUN,
                        DATABASE_OUTAGE,
                        DATABASE_FAILOVER,
                        CUT_OFF,
                        SLOW_STATEMENT)
                .contains(this);
    }

    /** Returns whether a run with this selection of the application's work can have it. */
    boolean suits(Job.Selection work) {
        return switch (work) {
            case NONE -> !strikesWork();
            case GUIDES -> strikesWork() && this != SLOW_STATEMENT && this != SHORT_DEPLOYMENT;
            case ALL -> strikesWork() && this != SHORT_DEPLOYMENT;
            case COMPARISON -> strikesWork() && this != SLOW_STATEMENT;
            case ADOPTION, RELAY, RETRIES, DEFAULTS -> false;
        };
    }

    boolean needsAppends() {
        return this == MOVING_PARTITION || this == MEMBER_REPLACEMENT || this == MAJORITY_LOSS;
    }

    /** Returns whether it uses features that the recorded releases lack. */
    boolean needsCurrentVersion() {
        return isAimed() || this == FORCED_RELEASE || this == HUNG_JOB || this == FAILED_UPDATE;
    }

    static List<Fault> of(Target target) {
        return Stream.of(values()).filter(fault -> fault.appliesTo(target)).toList();
    }

    /** Isolates one node, and then cuts a random selection of all links. */
    private static void partition(Run run, Relay.Fault how) {
        Node victim = run.victim();
        victim.links().forEach(link -> link.cut(how));
        run.proceedWithout(victim);
        for (Relay link : run.cluster().links()) {
            if (run.random().nextBoolean()) {
                link.cut(how);
            } else {
                link.mend();
            }
        }
        run.proceed(0.2, 1.2);
        run.cluster().links().forEach(Relay::mend);
    }

    /** The other nodes must make progress while the disk is impaired, and one of them must take over from an impaired leader. */
    private static void impairDisk(Run run, Condition condition) throws IOException {
        Node victim = run.victim();
        victim.activate(condition);
        run.proceed(1, 2);
        run.awaitLeaderOtherThan(victim);
        run.awaitNameHoldersOtherThan(victim);
        run.awaitProgress(run.cluster().nodesExcept(victim));
        victim.deactivate(condition);
    }

    private static void suspendServer(Run run, double minLeases, double maxLeases) {
        DatabaseServer server = run.cluster().database().server();
        server.pause();
        run.proceed(minLeases, maxLeases);
        server.resume();
    }
}
