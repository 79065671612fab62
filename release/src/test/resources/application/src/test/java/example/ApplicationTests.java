package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The test of a generated project, which has no test kit. */
@SpringBootTest
class ApplicationTests {

    @Test
    void contextLoads(@Autowired OmniPaxosConnectionDetails connections, @Autowired Leadership leadership) {
        assertThat(connections.peers()).isEmpty();
        await().atMost(Duration.ofMinutes(1)).until(leadership::isLeader);
    }
}
