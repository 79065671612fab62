package io.omnipaxos.sample.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.sample.cluster.ArchivedLibraries;
import io.omnipaxos.sample.cluster.ReleasedSample;
import io.omnipaxos.sample.cluster.SampleCluster;
import io.omnipaxos.sample.cluster.SampleHttp.Answer;
import io.omnipaxos.sample.cluster.SampleNode;
import io.omnipaxos.sample.cluster.SampleProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Unfinished times and standby on real processes: through an update from the last release, kills, restarts and a rollback. */
@Tag("long")
@Tag("update")
class OperationsIT {

    private static final Duration SOON = Duration.ofSeconds(240);

    @RegisterExtension
    static final PostgresServer POSTGRES = new PostgresServer("fsync=off");

    @RegisterExtension
    final SampleCluster cluster = new SampleCluster(3);

    private final JavaCommand present = ArchivedLibraries.command(BillingApplication.class);
    private final JavaCommand released = ReleasedSample.command(BillingApplication.class);

    private List<SampleProcess> nodes;

    @Test
    void inEmbeddedMode() {
        cluster.create(released, arguments("--omnipaxos.election-tick-timeout=60"));
        operate(cluster.nodes().stream().map(SampleNode::process).toList());
    }

    @Test
    void inDatabaseMode() {
        String[] arguments = arguments("--omnipaxos.mode=database", "--omnipaxos.database.initialize-schema=always");
        operate(Stream.of("a", "b", "c")
                .map(name -> cluster.process(name, arguments))
                .toList());
    }

    private static String[] arguments(String... ofMode) {
        return Stream.concat(
                        Stream.of(ofMode),
                        Stream.of(
                                "--spring.datasource.url=" + POSTGRES.url(POSTGRES.administrator()),
                                "--spring.task.scheduling.pool.size=2",
                                "--omnipaxos.fencing.initialize-schema=always",
                                "--management.endpoint.omnipaxos.access=unrestricted"))
                .toArray(String[]::new);
    }

    private void operate(List<SampleProcess> processes) {
        nodes = processes;
        POSTGRES.execute(
                "drop schema public cascade",
                "create schema public",
                "create table invoice (due bigint)",
                "create table fault (kind text, due bigint)",
                "create table work (what text, port int)");
        for (SampleProcess node : nodes) {
            node.use(released);
            node.start();
        }
        nodes.forEach(this::awaitMember);
        awaitInvoices(2);

        restart(nodes.get(0), present);
        useBothFeaturesBesideTheLastRelease();
        restart(nodes.get(1), present);
        restart(nodes.get(2), present);

        leaveTimesUnfinishedAndRerunThem();
        putNodesOnStandby();

        failThreeTimes();
        done(nodes.get(0), "\"dismiss-unfinished\",\"job\":\"bill\"");
        failThreeTimes();
        List<String> times = unfinished(nodes.get(0));
        done(nodes.get(0), "\"standby\"");
        nodes.forEach(node -> restart(node, released));
        for (SampleProcess node : nodes) {
            assertThat(unfinished(node)).containsAll(times);
        }
        awaitInvoices(2);
        awaitWorkOnlyOn(nodes);
        assertThat(POSTGRES.query("select due from invoice group by due having count(*) > 1"))
                .isEmpty();
    }

    private void useBothFeaturesBesideTheLastRelease() {
        SampleProcess updated = nodes.get(0);
        SampleProcess ofRelease = nodes.get(1);
        done(updated, "\"standby\",\"node\":" + pid(ofRelease));
        awaitWorkOnlyOn(List.of(updated, nodes.get(2)));
        done(ofRelease, "\"resume-node\"");

        done(updated, "\"standby\"");
        awaitWorkOnlyOn(nodes.subList(1, 3));
        failThreeTimes();
        done(updated, "\"dismiss-unfinished\",\"job\":\"bill\"");
        done(updated, "\"resume-node\"");
        awaitInvoices(2);
    }

    /** One of the times has committed although its node crashed before it could report that. */
    private void leaveTimesUnfinishedAndRerunThem() {
        awaitInvoices(1);
        POSTGRES.execute("insert into fault values ('crash')");
        await("the crash").until(() -> !nodes.stream().allMatch(SampleProcess::isAlive));
        String committed = POSTGRES.query("select due from fault").get(0);
        nodes.stream().filter(node -> !node.isAlive()).toList().forEach(node -> {
            node.start();
            awaitMember(node);
        });
        await("later failures")
                .until(() -> unfinished(nodes.get(0)).stream()
                                .filter(time -> Long.parseLong(time) > Long.parseLong(committed))
                                .count()
                        > 4);
        POSTGRES.execute("delete from fault");
        awaitInvoices(12);
        assertThat(nodes.get(0).get("/actuator/omnipaxos/jobs/bill").json().path("history"))
                .extracting(run -> millis(run.path("scheduledTime")))
                .doesNotContain(committed);
        List<String> times = unfinished(nodes.get(0));
        assertThat(times).contains(committed);

        for (SampleProcess node : nodes) {
            done(node, "\"snapshot\"");
            restart(node, present);
        }
        for (SampleProcess node : nodes) {
            assertThat(unfinished(node)).containsAll(times);
        }
        await("the reruns").until(() -> {
            act(nodes.get(1), "\"rerun-unfinished\",\"job\":\"bill\"");
            return unfinished(nodes.get(2)).isEmpty();
        });
        assertThat(POSTGRES.query("select due from invoice")).containsAll(times).doesNotHaveDuplicates();
    }

    private void putNodesOnStandby() {
        SampleProcess first = await("a leader")
                .until(
                        () -> nodes.stream()
                                .filter(node -> status(node).path("isLeader").asBoolean())
                                .findAny(),
                        leader -> leader.isPresent())
                .orElseThrow();
        List<SampleProcess> others = new ArrayList<>(nodes);
        others.remove(first);
        SampleProcess second = others.get(0);
        SampleProcess last = others.get(1);

        done(second, "\"standby\",\"node\":" + pid(first));
        awaitWorkOnlyOn(others);
        done(first, "\"standby\",\"node\":" + pid(second));
        awaitWorkOnlyOn(List.of(last));
        assertThat(act(last, "\"standby\"").body()).contains("is the last candidate");

        last.kill();
        awaitWorkOnlyOn(List.of(first, second));
        assertThat(Stream.of(first, second))
                .anySatisfy(node ->
                        assertThat(node.log()).content().contains("although it is on standby, because no other node"));
        last.start();
        awaitMember(last);
        done(last, "\"standby\",\"node\":" + pid(first));
        done(last, "\"standby\",\"node\":" + pid(second));
        awaitWorkOnlyOn(List.of(last));

        restart(first, present);
        done(first, "\"resume-node\",\"node\":" + pid(second));
        await("no node on standby")
                .untilAsserted(() -> assertThat(
                                last.get("/actuator/omnipaxos/overview").json().path("members"))
                        .allMatch(member -> member.path("standby").isNull()));
    }

    private void failThreeTimes() {
        int before = unfinished(nodes.get(0)).size();
        POSTGRES.execute("insert into fault values ('throw')");
        await("three failures").until(() -> unfinished(nodes.get(0)).size() >= Math.max(3, before));
        POSTGRES.execute("delete from fault");
    }

    /** Waits until every job and key has run, and fails if any has run elsewhere. */
    private void awaitWorkOnlyOn(List<SampleProcess> working) {
        POSTGRES.execute("delete from work");
        await("all work")
                .until(() -> POSTGRES.query("select distinct what from work").size() == BillingApplication.KEYS + 2);
        assertThat(POSTGRES.query("select distinct port from work"))
                .isSubsetOf(working.stream()
                        .map(node -> Integer.toString(node.port()))
                        .toList());
    }

    private void awaitInvoices(int more) {
        int before = POSTGRES.query("select due from invoice").size();
        await("invoices").until(() -> POSTGRES.query("select due from invoice").size() >= before + more);
    }

    private void restart(SampleProcess node, JavaCommand application) {
        node.stop();
        node.use(application);
        node.start();
        awaitMember(node);
    }

    private void awaitMember(SampleProcess node) {
        await("a ready node with a leader")
                .ignoreExceptions()
                .until(() -> status(node).path("leader").isObject()
                        && status(node).path("withoutVote").isNull()
                        && node.get("/actuator/health/readiness").isOk());
    }

    private static List<String> unfinished(SampleProcess node) {
        return node.get("/actuator/omnipaxos/unfinished?job=bill&limit=100")
                .json()
                .path("items")
                .valueStream()
                .map(time -> millis(time.path("scheduledTime")))
                .toList();
    }

    private static String millis(JsonNode time) {
        return Long.toString(Instant.parse(time.asString()).toEpochMilli());
    }

    /** These actions can be repeated. */
    private static void done(SampleProcess node, String action) {
        await(action).until(() -> act(node, action), Answer::isOk);
    }

    private static Answer act(SampleProcess node, String action) {
        return node.http().post("/actuator/omnipaxos", "{\"action\":" + action + "}");
    }

    private static long pid(SampleProcess node) {
        return status(node).path("pid").asLong();
    }

    private static JsonNode status(SampleProcess node) {
        return node.http().status().orElseThrow();
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(SOON).pollInterval(Duration.ofMillis(500));
    }
}
