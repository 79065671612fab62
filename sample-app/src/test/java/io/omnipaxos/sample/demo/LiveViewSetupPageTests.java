package io.omnipaxos.sample.demo;

import static io.omnipaxos.sample.demo.LiveView.row;
import static io.omnipaxos.sample.demo.LiveViewFixture.cluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;

/** The live view in a real browser, on real nodes with a database, without write access, or behind a login. */
@Tag("long")
class LiveViewSetupPageTests {

    private static final String ENDPOINT = "../actuator/omnipaxos";
    private static final String DIRECT_ROUTE = "actions/pause-job?job=cleanup";

    @RegisterExtension
    final LiveViewFixture fixture = new LiveViewFixture();

    /** A form login with Spring Security's default CSRF protection. */
    @EnableWebSecurity
    static class Login {

        @Bean
        SecurityFilterChain rules(HttpSecurity http) throws Exception {
            return http.authorizeHttpRequests(requests -> requests.anyRequest().hasRole("OPERATOR"))
                    .formLogin(Customizer.withDefaults())
                    .build();
        }

        @Bean
        UserDetailsService users() {
            return new InMemoryUserDetailsManager(User.withUsername("alice")
                    .password("{noop}secret")
                    .roles("OPERATOR")
                    .build());
        }
    }

    /** Its first run hangs, and so delays the next one. */
    static class HangingJob {

        private final AtomicBoolean interrupted = new AtomicBoolean();

        boolean wasInterrupted() {
            return interrupted.get();
        }

        @LeaderOnly(job = "import")
        @Scheduled(cron = "*/10 * * * * *")
        public void hangOnce() {
            try {
                new CountDownLatch(interrupted.get() ? 0 : 1).await();
            } catch (InterruptedException cancelled) {
                interrupted.set(true);
            }
        }
    }

    @Test
    void inDatabaseModeTheLeadershipMovesBetweenNamedReplicas() throws Exception {
        String database = fixture.startDatabase();
        ApplicationContext first = fixture.startReplica("app-1", database);
        LiveView view = fixture.open(first, "#nodes");
        view.awaitText(row("app-1"), "Leader");
        ApplicationContext second = fixture.startReplica("app-2", database);
        view.awaitText(row("app-2"), "Follower");
        assertThat(view.text("#masthead")).contains("Database mode").doesNotContain("Consensus");

        view.click(row("app-2"), "Make leader");
        view.click("dialog", "Make leader");

        view.awaitText("#outcome .good", "app-2 leads now.");
        view.awaitText(row("app-2"), "Leader");
        view.eventually(
                () -> assertThat(second.getBean(Leadership.class).isLeader()).isTrue());
    }

    @Test
    void inDatabaseModeTheLockOfAnotherReplicaIsReleased() throws Exception {
        String database = fixture.startDatabase();
        FencedLocks locks = fixture.startReplica("app-1", database).getBean(FencedLocks.class);
        LiveView view = fixture.open(fixture.startReplica("app-2", database), "#locks");
        view.awaitText("#summary", "All work is running");
        FencedLock lock = locks.tryLock("order-42").orElseThrow();
        view.awaitText(row("order-42"), "Held", "app-1", String.valueOf(lock.fencingToken()));

        view.click(row("order-42"), "Release");
        view.click("dialog", "Release");

        view.awaitText("#view", "No lock is taken.");
        view.eventually(() -> assertThat(lock.isHeld()).isFalse());
    }

    @Test
    void aHungRunIsReportedAndCancelled() throws Exception {
        ApplicationContext node =
                fixture.start(cluster(1).application(HangingJob.class)).context(1);
        LiveView view = fixture.open(node, "");

        // A node reports a run as hung one minute after it has first delayed the next run.
        await().atMost(Duration.ofMinutes(3))
                .until(() -> view.text(row("import") + " .badge").equals("Hung"));
        view.awaitText("#banner", "1 hung job", "app-1 is taking unusually long");
        view.click(row("import"), "Cancel run");
        view.click("dialog", "Cancel run");

        view.click("#jobs", "import");
        view.awaitText("#history .status", "Cancelled");
        view.eventually(() ->
                assertThat(node.getBean(HangingJob.class).wasInterrupted()).isTrue());
    }

    @Test
    void withoutWriteAccessThereAreNoButtonsAndActionsAreRefused() throws Exception {
        ApplicationContext node = fixture.start(cluster(1)
                        .property("management.endpoint.omnipaxos.access", "read-only")
                        .property("omnipaxos.dashboard.direct-actions", true))
                .context(1);
        fixture.closeAfterTest(
                node.getBean(FencedLocks.class).tryLock("order-42").orElseThrow());
        fixture.expectFailedRequests();

        for (Map.Entry<String, String> page : Map.of(
                        "#jobs",
                        "cleanup",
                        "#job?job=uploads",
                        "Next run",
                        "#locks",
                        "order-42",
                        "#nodes",
                        "Leader",
                        "#consensus",
                        "Lease")
                .entrySet()) {
            LiveView view = fixture.open(node, page.getKey());
            view.awaitText("#view", page.getValue());
            assertThat(view.text("#source")).contains("read-only");
            assertThat(view.count("button")).as(page.getKey()).isZero();
        }

        assertThat(List.of(pauseWithoutToken(ENDPOINT), pauseWithoutToken(DIRECT_ROUTE)))
                .containsOnly("405");
        assertThat(isPaused(node)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void behindALoginAnActionCarriesTheCsrfToken(boolean direct) throws Exception {
        ApplicationContext node = fixture.start(
                        cluster(1).application(Login.class).property("omnipaxos.dashboard.direct-actions", direct))
                .context(1);
        fixture.expectFailedRequests();
        LiveView view = fixture.open(node, "");
        view.focus("#username");
        view.type("alice");
        view.focus("#password");
        view.type("secret");
        view.press("Enter");
        view.click("#jobs", "cleanup");
        assertThat(pauseWithoutToken(direct ? DIRECT_ROUTE : ENDPOINT)).isEqualTo("403");

        view.click("#job", "Pause");
        view.click("dialog", "Pause");

        view.awaitText("#outcome .good", "Paused cleanup.");
        assertThat(isPaused(node)).isTrue();
    }

    /** Sends the request from the page, with its cookies, and returns the status. */
    private String pauseWithoutToken(String path) throws Exception {
        return fixture.browser().evaluate("""
                fetch('%s', {
                  method: 'POST',
                  headers: { 'Content-Type': 'application/json', 'X-Requested-With': 'XMLHttpRequest' },
                  body: '{"action":"pause-job","job":"cleanup"}',
                }).then(response => response.status)
                """.formatted(path));
    }

    private static boolean isPaused(ApplicationContext node) {
        return node.getBean(ScheduledJobs.class).record("cleanup").paused();
    }
}
