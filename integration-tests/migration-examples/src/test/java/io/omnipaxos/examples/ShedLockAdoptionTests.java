package io.omnipaxos.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.inmemory.InMemoryLockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.autoproxy.InfrastructureAdvisorAutoProxyCreator;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.util.StringUtils;

/** Docs: from ShedLock in one deployment. No method here has an annotation of this library. */
@ExtendWith(OutputCaptureExtension.class)
class ShedLockAdoptionTests {

    private static final String NEVER = "0 0 0 29 2 MON";
    private static final String EVERY_SECOND = "* * * * * *";
    private static final String ADOPT = "omnipaxos.scheduling.adopt-shedlock=true";

    private final DataSource source =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private LockProvider provider = new JdbcTemplateLockProvider(source);
    private ExampleNode node;

    ShedLockAdoptionTests() {
        new JdbcTemplate(source)
                .execute("CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP(3),"
                        + " locked_at TIMESTAMP(3), locked_by VARCHAR(255))");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void start(Class<?> jobs, String... properties) {
        node = ExampleNode.leading(context -> declare(context, jobs, properties), Locks.class);
    }

    private void declare(AnnotationConfigApplicationContext context, Class<?> jobs, String... properties) {
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new PropertiesPropertySource(
                        "application", StringUtils.splitArrayElementsIntoProperties(properties, "=")));
        context.registerBean(DataSource.class, () -> source);
        context.registerBean(LockProvider.class, () -> provider);
        context.registerBean("taskScheduler", ThreadPoolTaskScheduler.class);
        context.registerBean("jobs", jobs);
    }

    private JobStatus status(String job) {
        return node.get(ScheduledJobs.class).find("jobs." + job).orElseThrow();
    }

    private List<RunRecord> ended(String job) {
        return status(job).runs().stream().filter(run -> !run.isRunning()).toList();
    }

    private RunRecord run(String job) {
        int before = ended(job).size();
        node.get(ScheduledJobs.class).requestRun("jobs." + job).join();
        return patiently().until(() -> ended(job), runs -> runs.size() > before).get(before);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(1));
    }

    private List<String> jobNames() {
        return node.get(ScheduledJobs.class).all().stream().map(JobStatus::name).toList();
    }

    private Optional<SimpleLock> lock(String name) {
        return provider.lock(new LockConfiguration(ClockProvider.now(), name, Duration.ofHours(1), Duration.ZERO));
    }

    @Test
    void aRunHasTheLockAndItsOutcomeIsRecorded() {
        start(Ordinary.class, ADOPT, "lock.name=resolved");

        assertThat(run("report:resolved").outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(run("async").outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(run("fail")).extracting(RunRecord::outcome).isEqualTo(Outcome.FAILED);
        assertThat(status("fail").problem().message()).contains("no stock");
        assertThat(new JdbcTemplate(source).queryForList("SELECT name FROM shedlock", String.class))
                .containsExactlyInAnyOrder("resolved", "async", "fail");
    }

    @Test
    void aRefusedLockIsASkipAndNoProblem(CapturedOutput output) {
        start(Ordinary.class, ADOPT, "lock.name=resolved");

        SimpleLock ofOldReplica = lock("resolved").orElseThrow();
        RunRecord refused = run("report:resolved");
        ofOldReplica.unlock();

        assertThat(refused.outcome()).isEqualTo(Outcome.SKIPPED);
        assertThat(refused.error()).contains("'resolved' is held by another caller");
        assertThat(status("report:resolved").problem()).isNull();
        assertThat(output).doesNotContain("did not succeed");
    }

    @Test
    void aDirectCallReturnsItsValueOnANodeWithoutTheNameAndIsNoRun() {
        start(Ordinary.class, ADOPT, "lock.name=resolved", "omnipaxos.names.allowed=other");

        assertThat(node.get(Ordinary.class).report()).isEqualTo("written");
        assertThat(lock("resolved")).isPresent();
        assertThat(node.get(Ordinary.class).report()).isNull();
        assertThat(status("report:resolved").runs()).isEmpty();
    }

    @Test
    void aLateRunDoesNotRepeatATimeThatAnOldReplicaHasFinished() {
        // The timer fails to reach the lock, so each time is left to a late run.
        LockProvider ofOldReplica = provider;
        AtomicBoolean oldReplicaRuns = new AtomicBoolean(true);
        Set<Instant> tried = ConcurrentHashMap.newKeySet();
        provider = configuration -> {
            if (ScheduledRun.current()
                    .filter(run -> tried.add(run.scheduledTime()))
                    .isEmpty()) {
                return ofOldReplica.lock(configuration);
            }
            if (oldReplicaRuns.get()) {
                ofOldReplica.lock(configuration).ifPresent(SimpleLock::unlock);
            }
            throw new IllegalStateException("no connection");
        };
        start(Late.class, ADOPT);

        patiently().until(() -> status("send").totals().skipped() > 0);
        assertThat(status("send").totals().started()).isZero();

        oldReplicaRuns.set(false);
        patiently().until(() -> ended("send").stream().anyMatch(run -> run.outcome() == Outcome.SUCCEEDED));
    }

    @Test
    void aNodeWithoutTheNameRunsTheMethodToo() {
        start(Frequent.class, ADOPT, "omnipaxos.names.allowed=other");

        patiently().until(() -> ended("first").stream().anyMatch(run -> run.outcome() == Outcome.SUCCEEDED));
    }

    @Test
    void anExceptionThatAdviceSwallowsFailsTheRun() {
        node = ExampleNode.leading(
                context -> {
                    declare(context, Ordinary.class, ADOPT, "lock.name=resolved");
                    NameMatchMethodPointcutAdvisor quiet =
                            new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> {
                                try {
                                    return call.proceed();
                                } catch (IllegalStateException swallowed) {
                                    return null;
                                }
                            });
                    quiet.setMappedName("fail");
                    // A singleton follows the advisors that have a bean definition, and so lies within the lock.
                    context.getBeanFactory().registerSingleton("quiet", quiet);
                    context.registerBean(
                            AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME,
                            InfrastructureAdvisorAutoProxyCreator.class,
                            () -> new InfrastructureAdvisorAutoProxyCreator() {
                                @Override
                                protected boolean isEligibleAdvisorBean(String name) {
                                    return true;
                                }
                            });
                },
                Locks.class);

        assertThatNoException().isThrownBy(node.get(Ordinary.class)::fail);
        assertThat(run("fail").outcome()).isEqualTo(Outcome.FAILED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRequestWithinLockAtLeastForIsRefusedUntilTheLockEnds(boolean withoutTable) {
        start(
                Ordinary.class,
                ADOPT,
                "lock.name=resolved",
                "omnipaxos.scheduling.shedlock-rollout-complete=" + withoutTable);
        ScheduledJobs jobs = node.get(ScheduledJobs.class);
        Instant time = Instant.ofEpochMilli(run("throttled").claim().scheduledAt());

        assertThatThrownBy(jobs.rerun("jobs.throttled", time)::join)
                .hasMessageContaining("'throttled' is held until 2");
        assertThatThrownBy(jobs.requestRun("jobs.throttled")::join).hasMessageContaining("'throttled' is held until 2");

        new JdbcTemplate(source).update("UPDATE shedlock SET lock_until = locked_at");
        assertThat(run("throttled").error()).contains("partner is down");
    }

    @Test
    void jobsThatShareALockAndAThreadBothRunEachTime() {
        start(Frequent.class, ADOPT);

        patiently().until(() -> ended("first").size() >= 2 && ended("second").size() >= 2);

        assertThat(Stream.concat(ended("first").stream(), ended("second").stream()))
                .allMatch(run -> run.outcome() == Outcome.SUCCEEDED);
        assertThat(status("first").leadership()).isEqualTo(status("second").leadership());
    }

    @Test
    void neitherTheDefaultTimeoutNorAHandoverInterruptsARun() throws InterruptedException {
        start(Lengthy.class, ADOPT, "omnipaxos.scheduling.timeout=1ms", "omnipaxos.lease.interrupt-on-loss=true");
        Lengthy jobs = node.get(Lengthy.class);
        node.get(ScheduledJobs.class).requestRun("jobs.export").join();
        assertThat(jobs.began().await(1, TimeUnit.MINUTES)).isTrue();
        long token = status("export").runs().get(0).id().token();

        node.get(Coordinator.class).revoke(status("export").leadership(), "a test");
        patiently().until(() -> node.get(Coordinator.class).tokens().hasEnded(token));
        jobs.finish().countDown();

        patiently().until(() -> ended("export").stream().anyMatch(run -> run.outcome() == Outcome.SUCCEEDED));
    }

    @Test
    void aRunDoesNotDelayTheGracefulShutdownOfTheWebServer(CapturedOutput output) throws InterruptedException {
        node = ExampleNode.leading(
                context -> {
                    declare(context, Lengthy.class, ADOPT, "omnipaxos.mode=database");
                    context.registerBean(WebServer.class);
                    // The timeout of a phase must not end the wait before the drain timeout does.
                    DefaultLifecycleProcessor phases = new DefaultLifecycleProcessor();
                    phases.setTimeoutPerShutdownPhase(Duration.ofMinutes(5).toMillis());
                    context.registerBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> phases);
                },
                Locks.class);
        node.get(ScheduledJobs.class).requestRun("jobs.export").join();
        assertThat(node.get(Lengthy.class).began().await(1, TimeUnit.MINUTES)).isTrue();
        // The output also has what the nodes of earlier tests logged after their end.
        int earlier = output.length();

        node.close();

        assertThat(output.getAll().substring(earlier)).doesNotContain("did not end within", "interrupted");
    }

    @Test
    void aLockNameThatIsNoJobNameStillGivesEachLockItsOwnJob() {
        start(Ordinary.class, ADOPT, "lock.name=export for München");

        assertThat(jobNames()).contains("jobs.report:" + Integer.toHexString("export for München".hashCode()));
    }

    @Test
    void aMethodThatCannotBeAJobKeepsItsTimerAndStartupSaysWhy(CapturedOutput output) {
        start(Unsuitable.class, ADOPT);

        patiently().until(() -> node.get(Unsuitable.class).calls().size() == 2);

        assertThat(jobNames()).isEmpty();
        assertThat(output)
                .containsPattern("jobs.once stays .* it runs once on each replica")
                .containsPattern("jobs.atStartup stays .* a period of over a year")
                .containsPattern("jobs.unproxied stays .* neither final, private nor static")
                .containsPattern("jobs.count stays .* returns a primitive value")
                .doesNotContain("jobs.switchedOff");
        assertThatThrownBy(node.get(Unsuitable.class)::count).hasMessageContaining("primitive");
    }

    @Test
    void withoutAReadableTableAMethodIsAdoptedAndStartupSaysHowItCanRunLate(CapturedOutput output) {
        provider = new InMemoryLockProvider();
        start(Ordinary.class, ADOPT, "lock.name=resolved");

        assertThat(jobNames()).hasSize(4);
        assertThat(output).containsPattern("jobs.report:resolved .*shedlock-rollout-complete=true");
    }

    @Test
    void afterTheRolloutAnyProviderWillDo() {
        provider = new InMemoryLockProvider();
        start(Ordinary.class, ADOPT, "lock.name=resolved", "omnipaxos.scheduling.shedlock-rollout-complete=true");

        assertThat(run("report:resolved").outcome()).isEqualTo(Outcome.SUCCEEDED);
    }

    @Test
    void nothingIsAdoptedByDefault() {
        start(Ordinary.class, "lock.name=resolved");

        assertThat(jobNames()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTestAdoptsOnlyIfItAsksItself(boolean asks) {
        node = ExampleNode.leading(
                context -> {
                    declare(context, Frequent.class, ADOPT);
                    TestPropertySourceUtils.addInlinedPropertiesToEnvironment(context, asks ? ADOPT : "other=true");
                },
                Locks.class);

        assertThat(jobNames()).hasSize(asks ? 2 : 0);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Locks {}

    static class Ordinary {

        @Scheduled(cron = NEVER)
        @SchedulerLock(name = "${lock.name}")
        String report() {
            LockAssert.assertLocked();
            return "written";
        }

        @Async
        @Scheduled(cron = NEVER)
        @SchedulerLock(name = "async")
        void async() {
            LockAssert.assertLocked();
        }

        @Scheduled(fixedDelayString = "P1D", initialDelayString = "P1D")
        @SchedulerLock(name = "fail")
        void fail() {
            throw new IllegalStateException("no stock");
        }

        @Scheduled(cron = NEVER)
        @SchedulerLock(name = "throttled", lockAtLeastFor = "5m")
        void throttled() {
            throw new IllegalStateException("partner is down");
        }
    }

    static class Frequent {

        @Scheduled(cron = EVERY_SECOND)
        @SchedulerLock(name = "frequent")
        void first() {}

        @Scheduled(cron = EVERY_SECOND)
        @SchedulerLock(name = "frequent")
        void second() {}
    }

    static class Late {

        @Scheduled(cron = "*/4 * * * * *")
        @SchedulerLock(name = "send")
        void send() {}
    }

    static class Lengthy {

        private final CountDownLatch began = new CountDownLatch(1);
        private final CountDownLatch finish = new CountDownLatch(1);

        @Scheduled(cron = NEVER)
        @SchedulerLock(name = "export")
        void export() throws InterruptedException {
            began.countDown();
            finish.await();
        }

        CountDownLatch began() {
            return began;
        }

        CountDownLatch finish() {
            return finish;
        }
    }

    /** Lets the job end when it stops. */
    static class WebServer implements SmartLifecycle {

        private final Lengthy jobs;
        private volatile boolean running;

        WebServer(Lengthy jobs) {
            this.jobs = jobs;
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            jobs.finish().countDown();
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }

    static class Unsuitable {

        private final Set<String> calls = ConcurrentHashMap.newKeySet();

        @Scheduled(initialDelay = 1)
        @SchedulerLock(name = "once")
        void once() {
            calls.add("once");
        }

        @Scheduled(fixedDelayString = "P1000D")
        @SchedulerLock(name = "at-startup")
        void atStartup() {
            calls.add("at startup");
        }

        @Scheduled(cron = NEVER)
        @SchedulerLock(name = "unproxied")
        final void unproxied() {}

        @Scheduled(cron = NEVER)
        @SchedulerLock(name = "count")
        int count() {
            return 0;
        }

        @Scheduled(cron = Scheduled.CRON_DISABLED)
        @SchedulerLock(name = "switched-off")
        void switchedOff() {}

        Set<String> calls() {
            return calls;
        }
    }
}
