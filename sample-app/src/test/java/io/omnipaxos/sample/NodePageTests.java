package io.omnipaxos.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.sample.cluster.SampleHttp;
import io.omnipaxos.sample.cluster.SampleHttp.Answer;
import io.omnipaxos.sample.node.NodeApplication;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The sample as one node outside the demo. It shares its context with {@link BadRequestTests}. */
@SpringBootTest(
        classes = NodeApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "omnipaxos.pid=1",
            "omnipaxos.storage.type=memory",
            "omnipaxos.transport.port=0",
            "management.endpoint.omnipaxos.access=unrestricted"
        })
class NodePageTests {

    @Test
    void theStartPageExplainsWhyTheDemoIsNotRunning(@LocalServerPort int port) {
        Answer page = new SampleHttp("http://127.0.0.1:" + port).get("/");

        assertThat(page.status()).isEqualTo(200);
        assertThat(page.body())
                .contains("one node, not the three-node demo", "omnipaxos.pid, omnipaxos.storage.type")
                .doesNotContain("memory");
    }

    @Test
    void declaresNoNames(@Autowired Leaderships leaderships) {
        assertThat(leaderships.status()).isEmpty();
    }
}
