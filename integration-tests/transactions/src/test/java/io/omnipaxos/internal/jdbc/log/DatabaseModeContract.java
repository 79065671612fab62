package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.internal.log.database.LogTables;
import io.omnipaxos.internal.log.database.LogTables.ClusterRow;
import io.omnipaxos.internal.log.database.LogTables.LogRow;
import io.omnipaxos.internal.log.database.LogTables.SessionRow;
import io.omnipaxos.internal.log.database.LogTables.SnapshotKey;
import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.jdbc.SchemaInitialization;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** What database mode does on every database. Each test has its own tables. */
@Timeout(120)
abstract class DatabaseModeContract {

    final String prefix = "t" + UUID.randomUUID().toString().substring(0, 8) + "_";
    private final List<Instance> started = new CopyOnWriteArrayList<>();

    abstract String url();

    /** An application with its own pool. */
    record Instance(ConfigurableApplicationContext context) {

        RestartableNode node() {
            return context.getBean(RestartableNode.class);
        }

        NodeStatus status() {
            return node().status().orElseThrow();
        }

        ReplicatedMap<String> map() {
            return context.getBean(ReplicatedMaps.class).get("map");
        }

        long lockOnce() {
            try (FencedLock lock = context.getBean(FencedLocks.class)
                    .acquire("key", Duration.ofSeconds(30))
                    .join()
                    .orElseThrow()) {
                return lock.fencingToken();
            }
        }

        long awaitToken() {
            return await().until(() -> status().fencingToken(), Objects::nonNull);
        }
    }

    Instance start(String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "omnipaxos.mode=database",
                        "omnipaxos.database.initialize-schema=always",
                        "omnipaxos.database.table-prefix=" + prefix,
                        "url=" + url())
                .and(properties)
                .applyTo(context);
        context.registerBean(HikariDataSource.class, () -> {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(context.getEnvironment().getProperty("url"));
            pool.setMaximumPoolSize(context.getEnvironment().getProperty("pool", Integer.class, 2));
            pool.setAutoCommit(false);
            return pool;
        });
        context.register(OmniPaxosAutoConfiguration.class);
        context.refresh();
        Instance instance = new Instance(context);
        started.add(instance);
        return instance;
    }

    JdbcTemplate jdbc() {
        return new JdbcTemplate(new DriverManagerDataSource(url()));
    }

    private long count(String table) {
        return jdbc().queryForObject("SELECT COUNT(*) FROM " + prefix + table, Long.class);
    }

    @AfterEach
    void stopAll() {
        started.forEach(instance -> instance.context().close());
    }

    @Test
    void statementsHaveTheConditionsThatTheSimulationAssumes() {
        LogDatabase database =
                new LogDatabase(new DriverManagerDataSource(url()), prefix, SchemaInitialization.ALWAYS, null);
        try (LogTables tables = database.open("a", "app", false, true, Duration.ofSeconds(30))) {
            tables.insertCluster(new ClusterRow(7, SnapshotKey.NONE));
            tables.insertCluster(new ClusterRow(8, SnapshotKey.NONE));
            tables.insertSession(new SessionRow(1, 2, Long.MAX_VALUE));
            tables.renewSession(1, 6);
            tables.renewSession(1, 4);
            tables.deleteSession(1, 4);
            assertThat(tables.poll(0, 0).sessions().values()).containsExactly(new SessionRow(1, 6, Long.MAX_VALUE));
            tables.deleteSession(1, 6);
            tables.renewSession(1, 8);
            for (long position = 1; position <= 4; position++) {
                tables.insertRow(new LogRow(position, -position, new byte[] {0, -1}));
                tables.insertRow(new LogRow(position, 0, new byte[1]));
                tables.insertPart(new SnapshotKey(position, 9), 0, new byte[] {-1});
            }
            tables.publishSnapshot(new SnapshotKey(2, 9), 1, -2);
            tables.publishSnapshot(new SnapshotKey(3, 9), 1, -3);
            tables.publishSnapshot(new SnapshotKey(1, 9), 1, -1);
            tables.publishSnapshot(new SnapshotKey(4, 9), 2, -4);
            tables.publishSnapshot(new SnapshotKey(4, 9), 1, 0);
            tables.deleteCompactedRows(100);
            tables.deleteCompactedSnapshots();
            tables.deleteRow(3, 0);
            tables.deleteRow(4, -4);

            assertThat(tables.readCluster()).isEqualTo(new ClusterRow(7, new SnapshotKey(3, 9)));
            assertThat(tables.poll(2, 3)).isEqualTo(new LogTables.Poll(7, 2, -2L, Map.of(), Map.of()));
            assertThat(tables.poll(0, 100).rows()).containsOnlyKeys(2L, 3L);
            assertThat(tables.readPart(new SnapshotKey(1, 9), 0)).isNull();
            assertThat(tables.readPart(new SnapshotKey(2, 9), 0)).containsExactly(-1);
        }
    }

    @Test
    void statementsOfTheReplicaPassNoProxyOfTheApplication() {
        List<String> traced = new CopyOnWriteArrayList<>();
        DataSource tracing = new DelegatingDataSource(new DriverManagerDataSource(url())) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection target = super.getConnection();
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (_, method, arguments) -> {
                            traced.add(method.getName());
                            return AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
                        });
            }
        };
        LogDatabase database = new LogDatabase(tracing, prefix, SchemaInitialization.ALWAYS, null);
        try (LogTables tables = database.open("a", "app", false, true, Duration.ofSeconds(30))) {
            tables.insertCluster(new ClusterRow(7, SnapshotKey.NONE));
            traced.clear();

            assertThat(tables.poll(0, 0).rows()).isEmpty();
            assertThat(traced).doesNotContain("prepareStatement");
        }
    }

    @Test
    void ticketStatementsHaveTheConditionsThatTheSimulationAssumes() {
        LogDatabase database =
                new LogDatabase(new DriverManagerDataSource(url()), prefix, SchemaInitialization.ALWAYS, null);
        try (LogTables tables = database.open("a", "app", false, true, Duration.ofSeconds(30));
                LogTables otherCluster = database.open("b", "app", false, true, Duration.ofSeconds(30))) {
            TicketTable tickets = tables.tickets();
            tickets.take(ticket(TicketRow.WATERMARK_KEY, TicketRow.HOLDER, -1), 0);
            tickets.raiseWatermark(9);
            tickets.raiseWatermark(5);
            long waiter = tickets.enqueue(ticket("key", -2, -2));
            TicketRow holder =
                    tickets.take(ticket("key", TicketRow.HOLDER, -2), 0).rows().getFirst();

            TicketTable.Attempt lost = tickets.take(ticket("key", TicketRow.HOLDER, -3), waiter);
            assertThat(holder.number()).isGreaterThan(waiter);
            assertThat(lost.watermark()).isEqualTo(9);
            assertThat(lost.rows())
                    .contains(holder)
                    .extracting(TicketRow::claim)
                    .containsExactly(-2L, -2L);
            assertThat(otherCluster
                            .tickets()
                            .take(ticket("key", TicketRow.HOLDER, -3), 0)
                            .rows())
                    .extracting(TicketRow::claim)
                    .containsExactly(-3L);

            assertThat(tickets.delete("key", 8, -2, -2)).isFalse();
            assertThat(tickets.delete("key", 7, -3, 0)).isFalse();
            assertThat(tickets.delete("key", 7, 0, -2)).isTrue();
            assertThat(tickets.keep(holder, 0, 1L << 50)).isTrue();
            tickets.deleteLeftover(holder);
            assertThat(tickets.count(List.of(), 99)).isOne();

            assertThat(tickets.revoke("key", waiter)).isFalse();
            assertThat(tickets.revoke("key", holder.number())).isTrue();
            tickets.keep(holder, 0, 1L << 50);
            assertThat(tickets.page("", 1))
                    .containsExactly(new TicketRow("key", TicketRow.HOLDER, -2, holder.number(), 0, 8, 0, true));
            tickets.deleteLeftover(tickets.page("", 1).getFirst());
            assertThat(tickets.take(ticket("key", TicketRow.HOLDER, -3), 0)
                            .rows()
                            .getFirst()
                            .number())
                    .isGreaterThan(holder.number());
        }
    }

    private static TicketRow ticket(String key, long place, long claim) {
        return new TicketRow(key, place, claim, 0, 7, 8, 0, false);
    }

    @Test
    void lostTicketsAreReportedAndTokensKeepRising() throws InterruptedException {
        Instance only = start("omnipaxos.lease.duration=2s");
        FencedLocks locks = only.context().getBean(FencedLocks.class);
        FencedLock lost = locks.tryLock("key", Duration.ofSeconds(30)).orElseThrow();
        lost.close();

        jdbc().update("DELETE FROM " + prefix + "ticket");

        try (FencedLock next = locks.tryLock("key", Duration.ofSeconds(30)).orElseThrow()) {
            assertThat(next.fencingToken()).isGreaterThan(lost.fencingToken());
        }
        assertThat(only.status().events()).anyMatch(event -> event.kind() == NodeEvent.Kind.DIFFERENCE);
    }

    @Test
    @Tag("feature")
    void aReplicaTakesTheNameThatItPrefersAndLocksExcludeEachOther() throws InterruptedException {
        ConfigurableApplicationContext first =
                start("omnipaxos.names.rebalance-interval=100ms").context();
        await().until(first.getBean(Leaderships.class).get("invoices")::isLeader);
        FencedLock lock = first.getBean(FencedLocks.class).tryLock("order").orElseThrow();

        ConfigurableApplicationContext second =
                start("omnipaxos.names.preferred=invoices").context();

        await().until(second.getBean(Leaderships.class).get("invoices")::isLeader);
        assertThat(second.getBean(FencedLocks.class).tryLock("order")).isEmpty();
        lock.close();
        try (FencedLock next = second.getBean(FencedLocks.class)
                .tryLock("order", Duration.ofSeconds(30))
                .orElseThrow()) {
            assertThat(next.fencingToken()).isGreaterThan(lock.fencingToken());
        }
    }

    @Test
    void simultaneousFirstStartsFormOneClusterInWhichEachWriteIsAppliedOnce() {
        List<CompletableFuture<List<Long>>> writers = IntStream.range(0, 3)
                .mapToObj(number -> CompletableFuture.supplyAsync(
                        () -> {
                            Instance instance = start();
                            await().until(() -> instance.status().peers().size() == 2);
                            return IntStream.range(0, 50)
                                    .mapToObj(key -> instance.map()
                                            .put(number + "-" + key, "v")
                                            .index())
                                    .toList();
                        },
                        task -> new Thread(task).start()))
                .toList();

        assertThat(writers.stream().flatMap(writer -> writer.join().stream()))
                .hasSize(150)
                .doesNotHaveDuplicates();
        assertThat(started)
                .allSatisfy(instance -> assertThat(instance.map().keys().size()).isEqualTo(150));
        await().until(() -> started.stream()
                        .filter(instance -> instance.status().isLeader())
                        .count()
                == 1);
    }

    @Test
    void stateAndTokensSurviveTheReplacementOfEveryReplica() {
        Instance first = start("omnipaxos.advertised-url=http://127.0.0.1:1/first");
        long firstToken = first.awaitToken();
        first.map().put("key", "grün");
        Instance second = start();
        await().until(() -> second.status().leader() != null);
        assertThat(second.context()
                        .getBean(AdvertisedUrls.class)
                        .of(first.status().pid()))
                .hasPath("/first");

        first.context().close();
        long secondToken = second.awaitToken();
        second.context().close();
        Instance third = start();

        assertThat(secondToken).isStrictlyBetween(firstToken, third.awaitToken());
        assertThat(third.map().get("key")).contains("grün");
        assertThat(count("session")).isOne();
    }

    @Test
    void compactionBoundsTheTables() {
        Instance first = start();
        first.awaitToken();
        String large = "x".repeat(100_000);
        for (int write = 0; write < 12; write++) {
            first.map().put("key" + write % 4, write + large);
            first.node().snapshot().join();
        }

        // Two values remain. The node can add small rows of its own at any time.
        assertThat(jdbc().queryForObject("SELECT SUM(OCTET_LENGTH(content)) FROM " + prefix + "log", Long.class))
                .isBetween(200_000L, 202_000L);
        assertThat(count("snapshot")).isEqualTo(6);
        assertThat(start().map().get("key3")).contains(11 + large);
    }

    @Test
    void exhaustedPoolAndRolledBackTransactionAffectNeitherLeaseNorWrites() {
        Instance only = start();
        long token = only.awaitToken();

        new TransactionTemplate(new DataSourceTransactionManager(only.context().getBean(DataSource.class)))
                .executeWithoutResult(transaction -> {
                    only.map().put("key", "kept");
                    await().until(() ->
                            jdbc().queryForObject("SELECT renewal_counter FROM " + prefix + "session", Long.class)
                                    >= 8);
                    transaction.setRollbackOnly();
                });

        assertThat(only.status().fencingToken()).isEqualTo(token);
        assertThat(start().map().get("key")).contains("kept");
    }

    @Test
    void backupsMoveTheStateBetweenModesWithRisingTokens(@TempDir Path directory) throws IOException {
        Instance embedded = start("omnipaxos.mode=embedded", "omnipaxos.storage.type=memory");
        long first = embedded.awaitToken();
        embedded.map().put("embedded", "1");
        long firstOfLock = embedded.lockOnce();

        Instance database = start(restoreFrom(embedded, directory.resolve("1")));
        long second = database.awaitToken();
        database.map().put("database", "2");
        long secondOfLock = database.lockOnce();
        await().until(() -> database.node().status().orElseThrow().features().level() == 5);
        long thirdOfLock = database.lockOnce();
        assertThat(start().map().keys().size()).isEqualTo(2);
        Instance back = start(
                "omnipaxos.mode=embedded",
                "omnipaxos.storage.type=memory",
                restoreFrom(database, directory.resolve("2")));

        assertThat(second).isStrictlyBetween(first, back.awaitToken());
        assertThat(List.of(firstOfLock, secondOfLock, thirdOfLock, back.lockOnce()))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(back.map().get("embedded")).contains("1");
        assertThat(back.map().get("database")).contains("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"database", "embedded"})
    void aBackupIsRefusedBesideDataThatDoesNotStemFromIt(String mode, @TempDir Path directory) throws IOException {
        String[] backups = new String[2];
        for (int index = 0; index < backups.length; index++) {
            Instance source = start("omnipaxos.mode=embedded", "omnipaxos.storage.type=memory");
            source.awaitToken();
            source.map().put("source", "backup " + index);
            backups[index] = restoreFrom(source, directory.resolve("backup-" + index));
        }
        Function<String, Instance> startWith = backup ->
                start("omnipaxos.mode=" + mode, "omnipaxos.storage.directory=" + directory.resolve("log"), backup);
        Instance restored = startWith.apply(backups[0]);
        restored.awaitToken();
        restored.context().close();

        assertThatThrownBy(() -> startWith.apply(backups[1]))
                .rootCause()
                .hasMessageContaining("not known to stem from this backup");
        assertThat(startWith.apply(backups[0]).map().get("source")).contains("backup 0");
    }

    private static String restoreFrom(Instance source, Path file) throws IOException {
        try (InputStream backup = source.node().backup().join().open()) {
            Files.copy(backup, file);
        }
        return "omnipaxos.recovery.restore-from=" + file;
    }

    @Test
    void lostRowsAreReportedAndTokensKeepRising() {
        Instance only = start("omnipaxos.lease.duration=2s");
        only.awaitToken();
        only.map().put("key", "kept");
        Long end = jdbc().queryForObject("SELECT MAX(log_position) FROM " + prefix + "log", Long.class);
        long lost = only.map().put("key", "lost").index();

        deleteLogAfter(end, only);

        await().until(() -> only.status().fencingToken(), token -> token != null && token > lost);
        assertThat(only.map().get("key")).contains("kept");
        assertThat(only.status().events()).anyMatch(event -> event.kind() == NodeEvent.Kind.DIFFERENCE);
    }

    /**
     * Removes the end of the log, as a failover does. One statement is not enough: it misses a row that the replica appends meanwhile,
     * and then leaves a gap before an intact end.
     */
    private void deleteLogAfter(Long position, Instance writer) {
        await().until(() ->
                writer.status().events().stream().anyMatch(event -> event.kind() == NodeEvent.Kind.DIFFERENCE)
                        || jdbc().update("DELETE FROM " + prefix + "log WHERE log_position > ?", position) == 0);
    }

    @Test
    void missingKeyFailsTheStartupWithTheStatementThatAddsIt() {
        start().context().close();
        dropKey("log");

        StartupFault fault = faultOf();
        jdbc().execute(fault.action().substring(fault.action().indexOf("ALTER")));

        assertThat(fault.description()).contains("primary key", prefix + "log");
        assertThat(start().awaitToken()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "log", "session"})
    void duplicateRowsStopTheReplica(String table) {
        Instance only = start();
        only.awaitToken();

        dropKey(table);
        jdbc().update("INSERT INTO " + prefix + table + " SELECT * FROM " + prefix + table);

        await().untilAsserted(() ->
                assertThat(only.status().failure()).contains(prefix + table, "duplicate rows", "restore a backup"));
        assertThat(only.status().isLeader()).isFalse();
    }

    void dropKey(String table) {
        jdbc().execute("ALTER TABLE " + prefix + table + " DROP PRIMARY KEY");
    }

    @Test
    void failureNamesThePrefixOfTablesInAnotherSchema() {
        jdbc().execute("CREATE SCHEMA " + prefix);
        start("omnipaxos.database.table-prefix=" + prefix + "." + prefix).map().put("key", "value");

        Matcher setting = Pattern.compile("omnipaxos.database.table-prefix=\\S+")
                .matcher(faultOf("omnipaxos.database.initialize-schema=never").action());

        assertThat(setting.find()).isTrue();
        assertThat(start("omnipaxos.database.initialize-schema=never", setting.group())
                        .map()
                        .get("key"))
                .contains("value");
    }

    @ParameterizedTest
    @CsvSource({"omnipaxos, shop-prod, false", "shop, omnipaxos, false", "shop, shop-eu, true"})
    void anotherClusterIdOfOneApplicationIsRefused(String first, String second, boolean hasStopped) {
        Instance running = start("spring.application.name=shop", "omnipaxos.cluster-id=" + first);
        running.awaitToken();
        if (hasStopped) {
            running.context().close();
        }

        assertThat(faultOf("spring.application.name=shop", "omnipaxos.cluster-id=" + second)
                        .action())
                .contains("Set omnipaxos.cluster-id=" + first);
        assertThat(start("spring.application.name=shop-staging", "omnipaxos.cluster-id=staging")
                        .awaitToken())
                .isPositive();
    }

    @Test
    void noClusterIsCreatedWhileThePeersOfEmbeddedModeAreConfigured() {
        assertThatThrownBy(() -> start("omnipaxos.cluster-size=3"))
                .rootCause()
                .hasMessageContaining("may not create one");

        start().awaitToken();

        assertThat(start("omnipaxos.cluster-size=3").context().isRunning()).isTrue();
    }

    StartupFault faultOf(String... properties) {
        Throwable failure = org.assertj.core.api.Assertions.catchThrowable(() -> start(properties));
        while (failure != null && !(failure instanceof OmniPaxosStartupException)) {
            failure = failure.getCause();
        }
        assertThat(failure).isNotNull();
        return ((OmniPaxosStartupException) failure).faults().get(0);
    }
}
