package io.omnipaxos.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode;
import io.omnipaxos.fixtures.ProcessNode.Listener;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Three processes of {@code BillingNode} in embedded mode with the default timings, and their tables in PostgreSQL. The runs of
 * its two fenced jobs last until {@link #finishRuns}.
 */
public final class BillingCluster implements AutoCloseable {

    private static final List<Integer> PIDS = List.of(1, 2, 3);
    private static final List<String> JOBS = List.of("invoices", "payments");
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Long enough for a failover from the usual lease, and within the extended one. */
    private static final Duration SHORT_PAUSE = Duration.ofMillis(1500);

    private final ProcessCluster<ProcessNode> processes = new ProcessCluster<>();
    private final RestClient http = RestClient.create();
    private final String url;
    private final Path directory;
    private final SingleConnectionDataSource connection;
    private final JdbcTemplate sql;
    private int earlierRuns;
    private String feesCron = "-";

    public BillingCluster(String serverUrl, Path directory) {
        this.url = serverUrl + "&currentSchema=billing";
        this.directory = directory.toAbsolutePath();
        this.connection = new SingleConnectionDataSource(url, true);
        this.sql = new JdbcTemplate(connection);
    }

    /** Creates the tables, and starts all nodes. No constraint prevents a repeated booking. */
    public void start(String classPath) {
        sql.execute("""
                create schema billing;
                create table item (id serial primary key);
                create table booking (job text, item int);
                create table run_start (job text);
                create table fee (due bigint, broken boolean, booked int);
                create table batch as select false as closed""");
        PIDS.forEach(pid -> processes.add(new ProcessNode("node-" + pid, directory, command(classPath))));
        processes.connect(Listener.WEB_SERVER);
        processes.set(List.of(
                "spring.datasource.url=" + url,
                "spring.task.scheduling.pool.size=" + (JOBS.size() + 1),
                "fees.cron=" + feesCron,
                "management.endpoints.web.exposure.include=health,omnipaxos",
                "management.endpoint.omnipaxos.access=unrestricted",
                "management.health.omnipaxos-sync.enabled=true",
                "management.endpoint.health.group.sync.include=omnipaxosSync",
                "omnipaxos.fencing.initialize-schema=always"));
        processes.start();
        PIDS.forEach(this::awaitInSync);
    }

    /** Shuts a node down gracefully, and starts it with its data. */
    void replace(int pid, String classPath) {
        addItems();
        ProcessNode node = processes.node(pid);
        node.stop();
        node.use(command(classPath));
        node.start();
        awaitInSync(pid);
        awaitProgress();
    }

    public void pauseBriefly(int pid) {
        addItems();
        ProcessNode process = processes.node(pid);
        process.pause();
        CompletableFuture.runAsync(
                        process::resume,
                        CompletableFuture.delayedExecutor(SHORT_PAUSE.toMillis(), TimeUnit.MILLISECONDS))
                .join();
        awaitProgress();
    }

    /** Starts a run of each job, and returns the pid of their node. */
    public int beginRuns() {
        sql.execute("delete from run_start; update batch set closed = false");
        JOBS.forEach(job -> act(Map.of("action", "run-job", "job", job)));
        JOBS.forEach(job -> patiently(job + " has started").until(() -> starts(job) > 0));
        awaitProgress();
        return leader();
    }

    /** Lets the runs end, and asserts their outcomes, oldest first, and that each job has booked each item once. */
    public void finishRuns(String... outcomes) {
        sql.execute("update batch set closed = true");
        List<Integer> items = sql.queryForList("select id from item order by id", Integer.class);
        for (String job : JOBS) {
            assertThat(patiently(job + " has succeeded").until(() -> outcomes(job), all -> all.contains("SUCCEEDED")))
                    .as("the outcomes of %s; see %s", job, directory)
                    .containsExactly(outcomes);
            assertThat(starts(job)).as("the starts of %s", job).isEqualTo(outcomes.length);
            assertThat(sql.queryForList("select item from booking where job = ? order by item", Integer.class, job))
                    .as("the bookings of %s", job)
                    .isEqualTo(items);
        }
        earlierRuns += outcomes.length;
    }

    /** Must precede {@link #start}. */
    void scheduleFees() {
        feesCron = "*/5 * * * * *";
    }

    /** Lets one time of the fees fail, and returns it once it has been retried. */
    Instant breakFee() {
        long due = Instant.now().getEpochSecond() / 5 * 5 + 10;
        sql.update("insert into fee values (?, true, 0)", due);
        Instant time = Instant.ofEpochSecond(due);
        patiently("a retry").until(() -> unfinishedFee(time).path("attempt").asInt(0) > 1);
        return time;
    }

    /** Repairs the fee, and asserts that a rerun of its unfinished time books it once. */
    void rerunFee(Instant time) {
        assertThat(unfinishedFee(time).isMissingNode())
                .as("whether the time is no longer listed")
                .isFalse();
        sql.execute("update fee set broken = false");
        act(Map.of("action", "rerun-job", "job", "fees", "time", time.toString()));
        patiently("the rerun").until(() -> unfinishedFee(time).isMissingNode());
        assertThat(sql.queryForObject("select booked from fee", Integer.class)).isOne();
    }

    private JsonNode unfinishedFee(Instant time) {
        return get(leader(), "omnipaxos/unfinished?job=fees&limit=100")
                .path("items")
                .valueStream()
                .filter(item -> item.path("scheduledTime").asString("").equals(time.toString()))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private void act(Map<String, String> action) {
        http.post()
                .uri(urlOf(leader()) + "/actuator/omnipaxos")
                .contentType(MediaType.APPLICATION_JSON)
                .body(action)
                .retrieve()
                .toBodilessEntity();
    }

    int leader() {
        return patiently("a leader")
                .until(() -> PIDS.stream().filter(this::leads).findAny(), Optional::isPresent)
                .orElseThrow();
    }

    List<Integer> others(int pid) {
        return PIDS.stream().filter(other -> other != pid).toList();
    }

    private boolean leads(int pid) {
        return get(pid, "omnipaxos").path("isLeader").asBoolean();
    }

    private List<String> outcomes(String job) {
        List<JsonNode> newestFirst = get(leader(), "omnipaxos/jobs/" + job)
                .path("history")
                .valueStream()
                .toList();
        return Stream.iterate(newestFirst.size() - earlierRuns - 1, index -> index >= 0, index -> index - 1)
                .map(index -> newestFirst.get(index).path("outcome").asString(""))
                .toList();
    }

    private int starts(String job) {
        return sql.queryForObject("select count(*) from run_start where job = ?", Integer.class, job);
    }

    private void addItems() {
        sql.execute("insert into item select nextval('item_id_seq') from generate_series(1, 100)");
    }

    private void awaitProgress() {
        int before = bookings();
        addItems();
        patiently("further bookings").until(() -> bookings() >= before + 10);
    }

    private int bookings() {
        return sql.queryForObject("select count(*) from booking", Integer.class);
    }

    private static JavaCommand command(String classPath) {
        return JavaCommand.withoutTestKit("com.example.programs.BillingNode", classPath);
    }

    private void awaitInSync(int pid) {
        processes
                .node(pid)
                .await("is in sync", PATIENCE)
                .ignoreExceptionsInstanceOf(RestClientException.class)
                .until(() -> get(pid, "health/sync").path("status").asString().equals("UP"));
    }

    private JsonNode get(int pid, String path) {
        return http.get().uri(urlOf(pid) + "/actuator/" + path).retrieve().requiredBody(JsonNode.class);
    }

    private String urlOf(int pid) {
        return processes.node(pid).url();
    }

    private static ConditionFactory patiently(String condition) {
        return await(condition).atMost(PATIENCE).ignoreExceptionsInstanceOf(RestClientException.class);
    }

    @Override
    public void close() {
        processes.close();
        connection.destroy();
    }
}
