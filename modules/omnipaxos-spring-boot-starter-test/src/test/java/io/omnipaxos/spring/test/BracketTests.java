package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** What the callbacks wait for, and what becomes of them if the token resumes under running work. */
@Tag("feature")
class BracketTests {

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();

    @AfterEach
    void release() {
        proceed.complete(null);
    }

    @Test
    void aResumptionKeepsTheStateOfRunningWork() {
        with(List.of(Cache.class), (context, leadership) -> {
            CompletableFuture<?> job = beginWork(context, leadership);

            lapse(context);
            context.getBean(Work.class).call();
            proceed.complete(null);
            job.join();
            assertThat(events).containsExactly("opened", "began", "called", "finished");

            leadership.revoke();
            assertThat(events).endsWith("finished", "closed");
        });
    }

    @Test
    void aResumptionWithoutWorkRepeatsTheCallbacks() {
        with(List.of(Cache.class), (context, leadership) -> {
            leadership.elect();

            lapse(context);

            assertThat(events).containsExactly("opened", "closed", "opened");
        });
    }

    @Test
    void aStoppedConsumerStartsAgainAfterTheWorkAndBeforeAnyOther() {
        with(List.of(Cache.class, Consumer.class), (context, leadership) -> {
            beginWork(context, leadership);
            events.clear();

            lapse(context);
            CompletableFuture<?> call = inBackground(context.getBean(Work.class)::call);
            await().during(Duration.ofMillis(200)).until(() -> events.equals(List.of("stopped")));
            proceed.complete(null);
            call.join();

            assertThat(events).containsExactly("stopped", "finished", "closed", "opened", "started", "called");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Loader.class, Listener.class})
    void anElectionWithoutARevokedCallbackIsRepeatedOnceTheWorkHasEnded(Class<?> bean) {
        with(List.of(bean), (context, leadership) -> {
            beginWork(context, leadership);

            lapse(context);
            context.getBean(Work.class).call();
            proceed.complete(null);

            await().untilAsserted(() ->
                    assertThat(events).containsExactly("loaded", "began", "called", "finished", "loaded"));
        });
    }

    @Test
    void aNewTokenInterruptsTheWorkAfterTheDrainTimeout() {
        runner(List.of(Cache.class))
                .withPropertyValues("omnipaxos.handover.drain-timeout=100ms")
                .run(context -> {
                    TestLeadership leadership = context.getBean(TestLeadership.class);
                    CompletableFuture<?> job = beginWork(context, leadership);

                    leadership.elect();

                    await().until(() -> events.containsAll(List.of("interrupted", "closed")) && job.isDone());
                    context.getBean(Work.class).call();
                    assertThat(events).containsSubsequence("closed", "opened", "called");
                });
    }

    @Test
    void aHandoverWaitsForTheTransactionOfACaller() {
        with(List.of(Cache.class), (context, leadership) -> {
            leadership.elect();

            CompletableFuture<Boolean> resigned = new TransactionTemplate(new Transactions()).execute(status -> {
                context.getBean(Work.class).call();
                context.getBean(Work.class).call();
                return resignAndWait(leadership);
            });

            assertThat(resigned.join()).isTrue();
            assertThat(events).containsExactly("opened", "called", "called", "commits", "closed");
        });
    }

    private CompletableFuture<Boolean> resignAndWait(TestLeadership leadership) {
        CompletableFuture<Boolean> resigned = leadership.resign();
        await().during(Duration.ofMillis(200)).until(() -> !leadership.isLeader() && !resigned.isDone());
        events.add("commits");
        return resigned;
    }

    @Test
    void aDirectCallOfAJobWaitsForTheCallBeforeIt() {
        with(List.of(), (context, leadership) -> {
            CompletableFuture<?> first = beginWork(context, leadership);

            CompletableFuture<?> second = inBackground(context.getBean(Work.class)::job);
            await().during(Duration.ofMillis(200)).until(() -> events.equals(List.of("began")));
            proceed.complete(null);
            CompletableFuture.allOf(first, second).join();

            assertThat(events).containsExactly("began", "finished", "began", "finished");
        });
    }

    @Test
    void aCallThatWaitsForItsTurnDoesNotBeginAfterTheLeadership() {
        with(List.of(), (context, leadership) -> {
            beginWork(context, leadership);
            CompletableFuture<?> second = inBackground(context.getBean(Work.class)::job);
            await().during(Duration.ofMillis(200)).until(() -> !second.isDone());

            leadership.electOther(2);
            proceed.complete(null);

            assertThatThrownBy(second::join).hasCauseInstanceOf(NotLeaderException.class);
            assertThat(events).containsOnlyOnce("began");
        });
    }

    @Test
    void isLeaderAnswersForTheNameOfTheWork() {
        with(List.of(), (context, leadership) -> {
            leadership.elect("named");

            assertThat(context.getBean(Work.class).isLeaderOfName(leadership)).isTrue();
            assertThat(leadership.isLeader()).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Undecided.class, UndecidedListener.class, Both.class, Hook.class})
    void aRevocationBesideWorkMustStateItsOrder(Class<?> bean) {
        runner(List.of(bean))
                .run(context -> assertThat(context.getStartupFailure())
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                refusal -> assertThat(refusal.faults().toString())
                                        .contains(
                                                bean.getSimpleName() + ".end()",
                                                "@OnLeaderRevoked(usedByWork = true)",
                                                "@OnLeaderRevoked(stopsWork = true)")));
    }

    @ParameterizedTest
    @ValueSource(classes = {UndecidedListenerBean.class, UndecidedLambda.class})
    void aListenerBeanOfTheRevocationIsRefusedBesideWork(Class<?> bean) {
        runner(List.of(bean))
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(OmniPaxosStartupException.class)
                        .hasMessageContainingAll(bean.getSimpleName(), "onApplicationEvent() does not state"));
    }

    @Test
    void aRevocationThatOnlyLogsOrHasNoWorkBesideItStatesNothing() {
        with(List.of(Logging.class, LoggingListenerBean.class, OfOtherName.class), (context, leadership) -> {
            leadership.elect("other");
            leadership.revoke("other");

            assertThat(events).containsExactly("ended");
        });
    }

    @Test
    void anInjectedLifecycleBeanThatCallsTheWorkMustStateItsOrder() {
        runner(List.of(Feed.class, Status.class))
                .run(context -> assertThat(context.getStartupFailure())
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                refusal -> assertThat(refusal.faults().toString())
                                        .contains("@LeaderLifecycle(stopsWork = true)")));
    }

    @Test
    void aClientThatFailsToStartKeepsTheWorkFromRunning() {
        with(List.of(BrokenClient.class), (context, leadership) -> {
            leadership.elect();

            assertThatThrownBy(context.getBean(Work.class)::call).isInstanceOf(NotLeaderException.class);
            await().until(() -> !leadership.isLeader());
        });
    }

    private CompletableFuture<?> beginWork(ApplicationContext context, TestLeadership leadership) {
        leadership.elect();
        CompletableFuture<?> job = inBackground(context.getBean(Work.class)::job);
        await().until(() -> events.contains("began"));
        return job;
    }

    /** The lease runs out, and returns with the same token. */
    private static void lapse(ApplicationContext context) {
        TestGrantor grantor = context.getBean(TestNode.class).grantor();
        LocalLeadership leadership = grantor.leadership();
        Lease lease = leadership.admissions().heldLease();
        for (Runnable change : List.<Runnable>of(
                () -> {
                    leadership.admissions().publish(null);
                    leadership.suspend("an outage");
                },
                () -> {
                    leadership.admissions().publish(lease);
                    leadership.resume();
                })) {
            CompletableFuture.runAsync(change, task -> grantor.execute(task, task))
                    .join();
            grantor.awaitCallbacks();
        }
    }

    private static CompletableFuture<?> inBackground(Runnable action) {
        return CompletableFuture.runAsync(action, work -> new Thread(work).start());
    }

    private void with(List<Class<?>> beans, BiConsumer<ApplicationContext, TestLeadership> test) {
        runner(beans).run(context -> test.accept(context, context.getBean(TestLeadership.class)));
    }

    private ApplicationContextRunner runner(List<Class<?>> beans) {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withInitializer(context -> new TestDefaults(true).customizeContext(context, null))
                .withConfiguration(
                        AutoConfigurations.of(OmniPaxosAutoConfiguration.class, TestLeadershipAutoConfiguration.class))
                .withBean(Journal.class, () -> new Journal(events, proceed))
                .withBean(Work.class);
        for (Class<?> bean : beans) {
            runner = runner.withBean(bean);
        }
        return runner;
    }

    record Journal(List<String> events, CompletableFuture<Void> proceed) {

        void add(String event) {
            events.add(event);
        }
    }

    static class Work {

        private final Journal journal;

        Work(Journal journal) {
            this.journal = journal;
        }

        @LeaderOnly
        @Scheduled(cron = "-")
        void job() {
            journal.add("began");
            try {
                journal.proceed().get();
                journal.add("finished");
            } catch (InterruptedException | ExecutionException stopped) {
                journal.add("interrupted");
            }
        }

        @LeaderOnly
        void call() {
            journal.add("called");
        }

        @LeaderOnly(name = "named")
        boolean isLeaderOfName(Leadership leadership) {
            return leadership.isLeader();
        }
    }

    record Cache(Journal journal) {

        @OnLeaderElected
        void open() {
            journal.add("opened");
        }

        @OnLeaderRevoked(usedByWork = true)
        void clear() {
            journal.add("closed");
        }
    }

    record Consumer(Journal journal) {

        @OnLeaderElected
        void start() {
            journal.add("started");
        }

        @OnLeaderRevoked(stopsWork = true)
        void stop() {
            journal.add("stopped");
        }
    }

    record Loader(Journal journal) {

        @OnLeaderElected
        void load() {
            journal.add("loaded");
        }
    }

    record Listener(Journal journal) {

        @EventListener(LeaderElectedEvent.class)
        void load() {
            journal.add("loaded");
        }
    }

    record Undecided(Journal journal) {

        @OnLeaderRevoked
        void end() {
            journal.add("ended");
        }
    }

    record UndecidedListener(Journal journal) {

        @EventListener(LeaderRevokedEvent.class)
        void end() {
            journal.add("ended");
        }
    }

    record UndecidedListenerBean(Journal journal)
            implements ApplicationListener<PayloadApplicationEvent<LeaderRevokedEvent>> {

        @Override
        public void onApplicationEvent(PayloadApplicationEvent<LeaderRevokedEvent> event) {
            journal.add("ended");
        }
    }

    static class UndecidedLambda {

        @Bean
        ApplicationListener<PayloadApplicationEvent<LeaderRevokedEvent>> listener(Journal journal) {
            return event -> journal.add("ended");
        }
    }

    static class LoggingListenerBean implements ApplicationListener<PayloadApplicationEvent<LeaderRevokedEvent>> {

        @Override
        public void onApplicationEvent(PayloadApplicationEvent<LeaderRevokedEvent> event) {
            System.out.println(event.getPayload().reason());
        }
    }

    record Both(Journal journal) {

        @OnLeaderRevoked(usedByWork = true, stopsWork = true)
        void end() {
            journal.add("ended");
        }
    }

    record OfOtherName(Journal journal) {

        @OnLeaderRevoked(name = "other")
        void end() {
            journal.add("ended");
        }
    }

    /** A subclass can give the empty method any effect. */
    static class Hook {

        @OnLeaderRevoked
        void end() {
            afterEnd();
        }

        protected void afterEnd() {}
    }

    static class Logging {

        private static final Logger LOGGER = LoggerFactory.getLogger(Logging.class);

        @OnLeaderRevoked
        void end(Tenure tenure, Leadership leadership) {
            LOGGER.info(
                    "Token {} has ended, and {} leads",
                    tenure.fencingToken(),
                    leadership.leader().orElse(null));
            print("revoked at " + Instant.now());
        }

        @EventListener
        void on(LeaderRevokedEvent event) {
            LOGGER.warn(String.format("Revoked: %s", event.reason()));
        }

        private void print(String text) {
            System.out.println(text);
            IO.println(text);
        }
    }

    static class Component implements SmartLifecycle {

        private volatile boolean running;

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @LeaderLifecycle
    static class Feed extends Component {

        Feed(Work work) {}
    }

    record Status(Feed feed) {}

    @LeaderLifecycle(usedByWork = true)
    static class BrokenClient extends Component {

        @Override
        public void start() {
            throw new IllegalStateException("no connection");
        }
    }

    static class Transactions extends AbstractPlatformTransactionManager {

        private static final long serialVersionUID = 1L;

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
