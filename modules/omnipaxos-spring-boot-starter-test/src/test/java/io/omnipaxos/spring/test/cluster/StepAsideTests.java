package io.omnipaxos.spring.test.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class StepAsideTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Tag("long")
    void leadershipFollowsTheHealthGroupAndSurvivesWithoutHealthyNodes() {
        try (TestCluster cluster = cluster(3, "work").start()) {
            long first = cluster.awaitLeader();
            long healthy = first % 3 + 1;
            long other = healthy % 3 + 1;

            cluster.bean(other, Dependency.class).up = false;
            cluster.bean(first, Dependency.class).up = false;
            awaitLeader(cluster, healthy);

            cluster.stop(healthy);
            long lastResort = cluster.awaitLeader(TIMEOUT);
            assertThat(lastResort).isIn(first, other);

            long recovered = first + other - lastResort;
            cluster.bean(recovered, Dependency.class).up = true;
            awaitLeader(cluster, recovered);
        }
    }

    @Test
    void unknownGroupFailsStartup() {
        assertThatThrownBy(() -> cluster(1, "wrok").start().close())
                .hasStackTraceContaining("health-group is 'wrok', but the health groups are [")
                .hasStackTraceContaining("work]");
    }

    private static TestCluster.Builder cluster(int nodes, String group) {
        return TestCluster.of(nodes)
                .application(Application.class)
                .property("management.endpoint.health.group.work.include", "dependency")
                .property("omnipaxos.step-aside.enabled", true)
                .property("omnipaxos.step-aside.health-group", group)
                .property("omnipaxos.step-aside.interval", "20ms");
    }

    private static void awaitLeader(TestCluster cluster, long pid) {
        await().atMost(TIMEOUT).until(cluster::leader, OptionalLong.of(pid)::equals);
    }

    static final class Dependency implements HealthIndicator {

        volatile boolean up = true;

        @Override
        public Health health() {
            return up ? Health.up().build() : Health.down().build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Dependency dependency() {
            return new Dependency();
        }
    }
}
