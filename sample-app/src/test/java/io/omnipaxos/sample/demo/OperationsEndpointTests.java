package io.omnipaxos.sample.demo;

import static io.omnipaxos.sample.demo.LiveViewFixture.cluster;
import static io.omnipaxos.sample.demo.LiveViewFixture.portOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.sample.cluster.SampleHttp;
import io.omnipaxos.sample.cluster.SampleHttp.Answer;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The endpoint and the meters for unfinished times and standby. */
class OperationsEndpointTests {

    private static final String ENDPOINT = "/actuator/omnipaxos";

    private TestCluster cluster;
    private SampleHttp http;

    @Test
    void unfinishedTimesAreShownAfterLaterSuccesses() {
        try (TestCluster node = start(cluster(1)
                .application(FailingInvoices.class)
                .property("omnipaxos.dashboard.show-details", "when-authorized"))) {
            FailingInvoices.succeedLater(node.context(1));

            assertThat(gauge(1, "job.failures", "name", "invoices")).isZero();
            assertThat(gauge(1, "job.unfinished", "name", "invoices", "frequent", "false"))
                    .isEqualTo(4);
            assertThat(gauge(1, "job.last.success.timestamp", "name", "invoices"))
                    .isGreaterThan(FailingInvoices.DUE.getEpochSecond());
            assertThat(gauge(1, "job.last.success.timestamp", "name", "cleanup"))
                    .isNaN();
            assertThat(http.get(ENDPOINT + "/overview").body()).contains("JOB_UNFINISHED");
            assertThat(http.get(ENDPOINT + "/jobs/invoices")
                            .json()
                            .path("unfinished")
                            .asInt())
                    .isEqualTo(4);
            assertThat(http.get(ENDPOINT + "/unfinished?job=invoices&offset=1&limit=1")
                            .body())
                    .contains("\"total\":4", "\"key\":\"b\"", FailingInvoices.DUE.toString(), "FAILED")
                    .doesNotContain("\"c\"");
            assertThat(http.get("/omnipaxos-dashboard/data/unfinished?job=invoices")
                            .body())
                    .contains("(hidden)")
                    .doesNotContain("\"b\"");
            assertThat(http.get(ENDPOINT + "/unfinished?job=other").status()).isEqualTo(404);

            String dismiss = "'dismiss-unfinished','job':'invoices','time':'2020-03-01T03:00+01:00'";
            assertThat(act(dismiss).body()).contains("add the key");
            assertThat(act(dismiss + ",'key':'b'").status()).isEqualTo(200);
            assertThat(act(dismiss + ",'key':'b'").status()).isEqualTo(404);
            assertThat(act("'rerun-unfinished','job':'invoices'").body()).contains("3 of 3");
        }
    }

    @Test
    void aNodeIsPutOnStandbyByItsNameAndNeverByMistake() {
        try (TestCluster nodes = start(cluster(2))) {
            assertThat(act("'standby','to':2").status()).isEqualTo(400);
            assertThat(act("'resign','node':2").status()).isEqualTo(400);
            assertThat(act("'standby','node':''").status()).isEqualTo(404);
            assertThat(gauge(2, "standby")).isZero();

            await().atMost(Duration.ofSeconds(60)).until(() -> act("'standby','node':' APP-2'"), Answer::isOk);

            assertThat(nodes.awaitLeader()).isOne();
            assertThat(gauge(2, "standby")).isPositive();
            assertThat(gauge(1, "standby")).isZero();
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                            () -> assertThat(http.get(ENDPOINT + "/overview").body())
                                    .contains("\"workLeft\":true", "NODE_STANDBY"));
            assertThat(act("'standby'").status()).isEqualTo(409);
            assertThat(act("'resume-node','node':2").status()).isEqualTo(200);
            assertThat(http.get(ENDPOINT + "/overview").body()).doesNotContain("workLeft");
        }
    }

    private TestCluster start(TestCluster.Builder builder) {
        cluster = builder.start();
        cluster.awaitLeader();
        http = new SampleHttp("http://127.0.0.1:" + portOf(cluster.context(1)));
        return cluster;
    }

    private Answer act(String action) {
        return http.post(ENDPOINT, ("{'action':" + action + "}").replace('\'', '"'));
    }

    private double gauge(long pid, String name, String... tags) {
        return cluster.bean(pid, MeterRegistry.class)
                .get("omnipaxos." + name)
                .tags(tags)
                .gauge()
                .value();
    }
}
