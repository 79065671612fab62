package io.omnipaxos.internal.operations.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

class LargeNodeEndpointTests {

    private static final int MORE = 201;

    @Test
    void theDefaultResponseListsAllJobsAndNames() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.main.banner-mode=off",
                        "--omnipaxos.storage.type=memory",
                        "--spring.jmx.enabled=true",
                        "--management.endpoints.jmx.domain=large",
                        "--management.endpoints.jmx.exposure.include=omnipaxos")) {
            KeyedJobs jobs = context.getBean(KeyedJobs.class);
            for (int i = 0; i < MORE; i++) {
                jobs.declare("job-" + i, List::of, run -> {});
                context.getBean(Leaderships.class).get("name-" + i);
            }
            jobs.declare("last", () -> List.of(JobKey.cron("a", "daily", "UTC")), run -> {});

            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                NodeDescription node = context.getBean(OmniPaxosEndpoint.class).describe();
                assertThat(node.jobs())
                        .hasSize(MORE + 1)
                        .last()
                        .extracting(JobDescription::name)
                        .isEqualTo("last");
                assertThat(node.jobCount()).isEqualTo(MORE + 1);
                assertThat(node.coordination().names()).hasSize(MORE);
                assertThat(node.coordination().nameCount()).isEqualTo(MORE);
            });
        }
    }

    @EnableAutoConfiguration
    static class Application {}
}
