package io.omnipaxos.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Replaces the node with a {@link TestLeadership} that the test can inject. It needs no peers, storage, port or clock.
 * Everything else works as in production: {@link io.omnipaxos.spring.LeaderOnly}, callbacks, application events, and
 * the 503 response of Spring MVC. Replicated maps and the log are kept in memory.
 *
 * <p>Use it with {@code @SpringBootTest} or a slice such as {@code @WebMvcTest}, like
 * {@code @AutoConfigureTestDatabase}. Each test starts without a leader. After each test, its log writes are undone,
 * and beans that were notified of an election are notified of the revocation.
 *
 * <p>The annotation sets {@code omnipaxos.enabled} to false, so the node's endpoint, health indicator and meters are
 * absent, and no peer properties are needed.
 *
 * <p>Writes made at application startup remain. So do those of a {@code @BeforeAll} method, for all classes that share
 * the context, and its leadership ends with the first test. A custom state machine is reset through {@code snapshot}
 * and {@code restore}, if it implements them.
 *
 * <p>{@code ScheduledJobs} lists the jobs and starts requested runs. Runs that a timer starts are recorded, and respect
 * a pause, only with {@code omnipaxos.scheduling.record-runs=true}; an overdue job then starts when the test elects the
 * node. The same property lets the schedules of keyed jobs start runs.
 *
 * <p>The production configuration can stay, even with unreachable peers or unresolved placeholders in {@code omnipaxos}
 * properties. Other placeholders need a default.
 *
 * <h2>All tests with the test starter</h2>
 *
 * <p>The test starter overrides your configuration files with embedded mode and in-memory storage, so that cached contexts do not compete
 * for data. It also replaces a secret whose variable exists only in production. To test another mode or storage, set it in
 * {@code @SpringBootTest(properties = ...)}, {@code @TestPropertySource}, {@code @DynamicPropertySource}, a system property or the
 * environment.
 *
 * <p>A context that Spring's cache pauses keeps its data, and skips the cron times in between. A {@code @MockitoBean} or {@code @TestBean}
 * that replaces a leader-only bean is not guarded.
 *
 * <p>Tests can share a database with a running application, because their fencing rows have the cluster id with the suffix {@code .test}. A
 * test that selects database mode or persistent storage uses the application's rows instead.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
public @interface AutoConfigureTestLeadership {}
