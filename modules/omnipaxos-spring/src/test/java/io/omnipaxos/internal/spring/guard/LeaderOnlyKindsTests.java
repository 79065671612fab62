package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.spring.node.BeanLeadership;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.quartz.ClusteredRun;
import org.quartz.Job;
import org.quartz.JobExecutionContext;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.DefaultApplicationArguments;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** What {@code @LeaderOnly} does on a follower to the kinds of methods that Spring calls. */
class LeaderOnlyKindsTests {

    private final ApplicationContextRunner follower = new ApplicationContextRunner()
            .withBean(Leadership.class, () -> new FakeLeadership().follow(2))
            .withBean(Done.class)
            .withUserConfiguration(GuardConfiguration.class);

    static class Done extends ArrayList<String> {}

    record OrderPlaced() {}

    @Test
    void whoPublishesAnEventLearnsThatItsListenerIsLeaderOnly() {
        follower.withBean(Listener.class)
                .run(context -> assertThatExceptionOfType(NotLeaderException.class)
                        .isThrownBy(() -> context.publishEvent(new OrderPlaced()))
                        .withMessageContaining("Listener.on()"));
    }

    @Test
    void whatEveryNodeRaisesIsSkipped() {
        follower.withBean(Listener.class)
                .run(context -> assertThat(context.getBean(Done.class)).isEmpty());
    }

    static class Listener {

        private final Done done;

        Listener(Done done) {
            this.done = done;
        }

        @LeaderOnly
        @EventListener
        void on(OrderPlaced event) {
            done.add("order");
        }

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @EventListener
        void on(ContextRefreshedEvent event) {
            done.add("refreshed");
        }

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @EventListener(ContextRefreshedEvent.class)
        String refreshed() {
            return "an event of its own";
        }
    }

    @Test
    void aListenerToAllEventsIsSkippedForThoseThatEveryNodeRaises() {
        follower.withBean(OfAllEvents.class).run(context -> {
            assertThat(context.getBean(Done.class)).isEmpty();
            assertThatExceptionOfType(NotLeaderException.class)
                    .isThrownBy(() -> context.publishEvent(new ApplicationEvent("an order") {}));
        });
    }

    static class OfAllEvents {

        private final Done done;

        OfAllEvents(Done done) {
            this.done = done;
        }

        @LeaderOnly
        @EventListener
        void on(ApplicationEvent event) {
            done.add("event");
        }
    }

    @Test
    void aListenerThatCannotTellItsEventsApartIsRefused() {
        follower.withBean(Blind.class)
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContaining("Blind.on() listens to events that every node raises and to others"));
    }

    static class Blind {
        @LeaderOnly
        @EventListener({ContextRefreshedEvent.class, OrderPlaced.class})
        void on() {}
    }

    @Test
    void runnersAndQuartzJobsAreSkippedUnlessTheirStoreIsClustered() {
        follower.withBean(Runner.class).withBean(ArgumentsRunner.class).run(context -> {
            context.getBean(CommandLineRunner.class).run("import");
            context.getBean(ApplicationRunner.class).run(new DefaultApplicationArguments());
            context.getBean(Runner.class).execute(new JobExecutionContext() {});
            assertThatExceptionOfType(NotLeaderException.class)
                    .isThrownBy(() -> context.getBean(Runner.class).execute(new ClusteredRun()))
                    .withMessageContaining("remove @LeaderOnly from the job");
            assertThat(context.getBean(Done.class)).isEmpty();
        });
    }

    /** On virtual threads each tick of a fast schedule has a thread of its own. */
    @Test
    void ofCallsThatComeByTheClockOneWaitsForTheFirstLeader() throws Exception {
        BeanLeadership leadership = mock(BeanLeadership.class);
        when(leadership.fencingToken()).thenThrow(new NotLeaderException("outside", null));
        when(leadership.admit()).thenThrow(new NotLeaderException("none yet", null));
        CountDownLatch elected = new CountDownLatch(1);
        CountDownLatch waits = new CountDownLatch(1);
        doAnswer(call -> {
                    waits.countDown();
                    elected.await();
                    return null;
                })
                .when(leadership)
                .awaitFirstHolder(any(), any());
        new ApplicationContextRunner()
                .withBean(Leadership.class, () -> leadership)
                .withUserConfiguration(GuardConfiguration.class)
                .withBean(Ticking.class)
                .run(context -> {
                    Ticking ticking = context.getBean(Ticking.class);
                    CompletableFuture<Void> first =
                            CompletableFuture.runAsync(ticking::tick, task -> new Thread(task).start());
                    waits.await();

                    ticking.tick();
                    ticking.tick();

                    assertThat(first).isNotDone();
                    elected.countDown();
                    first.join();
                    verify(leadership, times(1)).awaitFirstHolder(any(), any());
                });
    }

    static class Ticking {
        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @Scheduled(fixedRate = 1)
        public void tick() {}
    }

    static class Runner implements CommandLineRunner {

        private final Done done;

        Runner(Done done) {
            this.done = done;
        }

        @Override
        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        public void run(String... arguments) {
            done.add("run");
        }

        @LeaderOnly
        public void execute(JobExecutionContext context) {
            done.add("job");
        }
    }

    /** Quartz would never run it again if one threw. */
    @Test
    void jobDataIsSetOnFollowersAsWell() {
        follower.withBean(Report.class).run(context -> {
            Report report = context.getBean(Report.class);
            report.setRegion("eu");
            report.execute(new JobExecutionContext() {});
            assertThat(context.getBean(Done.class)).containsExactly("eu");
            assertThatExceptionOfType(NotLeaderException.class).isThrownBy(() -> report.settle("invoice"));
        });
    }

    @LeaderOnly
    static class Report implements Job {

        private final Done done;

        Report(Done done) {
            this.done = done;
        }

        public void settle(String invoice) {
            done.add(invoice);
        }

        public void setRegion(String region) {
            done.add(region);
        }

        @Override
        public void execute(JobExecutionContext context) {
            done.add("job");
        }
    }

    @Test
    void aListenerOfAClassHearsOfTheEndOfLeadership() {
        follower.withBean(Consumer.class).run(context -> {
            context.publishEvent(new LeaderRevokedEvent(new Tenure(new Ballot(1, 1, 0, 1), 1), "a test"));
            assertThat(context.getBean(Done.class)).containsExactlyInAnyOrder("stopped", "stopped more");
        });
    }

    @LeaderOnly
    static class Consumer {

        private final Done done;

        Consumer(Done done) {
            this.done = done;
        }

        @EventListener
        void stop(LeaderRevokedEvent event) {
            done.add("stopped");
        }

        @EventListener(LeaderRevokedEvent.class)
        void stopMore() {
            done.add("stopped more");
        }
    }

    @Test
    void aDefaultMethodHidesNoMethodOfASuperclass() {
        follower.withBean(Billing.class).run(context -> {
            assertThatExceptionOfType(NotLeaderException.class)
                    .isThrownBy(() -> context.getBean(Billing.class).settle());
            assertThatExceptionOfType(NotLeaderException.class)
                    .isThrownBy(() -> context.getBean(Settling.class).settle());
        });
    }

    public interface Settling {
        default void settle() {}
    }

    abstract static class AbstractBilling implements Settling {
        @Override
        @LeaderOnly
        public void settle() {}
    }

    static class Billing extends AbstractBilling implements Settling {}

    /** The compiler gives it a method of its own that only calls the inherited one. */
    @Test
    void guardsWhatAPublicClassInheritsFromAHiddenOne() {
        follower.withBean(PublicBilling.class)
                .run(context -> assertThatExceptionOfType(NotLeaderException.class)
                        .isThrownBy(() -> context.getBean(PublicBilling.class).settle()));
    }

    abstract static class HiddenBilling implements Settling {
        @Override
        public void settle() {}
    }

    @LeaderOnly
    public static class PublicBilling extends HiddenBilling implements Settling {}

    @Test
    void guardsWhatAProxyOfAnInterfaceInherits() {
        follower.withBean(
                        Orders.class,
                        () -> ProxyFactory.getProxy(
                                Orders.class, (org.aopalliance.intercept.MethodInterceptor) call -> 7))
                .run(context -> assertThatExceptionOfType(NotLeaderException.class)
                        .isThrownBy(context.getBean(Orders.class)::order));
    }

    interface OrdersApi {
        int order();
    }

    @LeaderOnly
    interface Orders extends OrdersApi {}

    @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
    static class ArgumentsRunner implements ApplicationRunner {

        private final Done done;

        ArgumentsRunner(Done done) {
            this.done = done;
        }

        @Override
        public void run(ApplicationArguments arguments) {
            done.add("run");
        }
    }

    @Test
    void aClassCoversNothingThatSetsUpTheNodeOrTellsItsState() {
        follower.withBean(Whole.class).run(context -> {
            assertThat(context.getBean(Done.class)).containsExactly("refreshed");
            Whole whole = context.getBean(Whole.class);
            assertThatCode(() -> whole.configureTasks(new ScheduledTaskRegistrar()))
                    .doesNotThrowAnyException();
            assertThat(whole.health()).isEqualTo(Health.up().build());
            assertThatExceptionOfType(NotLeaderException.class).isThrownBy(whole::work);
        });
    }

    @LeaderOnly
    static class Whole implements SchedulingConfigurer, HealthIndicator, ApplicationListener<ContextRefreshedEvent> {

        private final Done done;

        Whole(Done done) {
            this.done = done;
        }

        @Override
        public void configureTasks(ScheduledTaskRegistrar registrar) {}

        @Override
        public Health health() {
            return Health.up().build();
        }

        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            done.add("refreshed");
        }

        public void work() {}
    }

    @Test
    void aClassCoversAListenerToEventsOfTheApplication() {
        follower.withBean(WholeListener.class)
                .run(context -> assertThatExceptionOfType(NotLeaderException.class)
                        .isThrownBy(() -> context.publishEvent(new Placed())));
    }

    static class Placed extends ApplicationEvent {
        Placed() {
            super("an order");
        }
    }

    @LeaderOnly
    static class WholeListener implements ApplicationListener<Placed> {
        @Override
        public void onApplicationEvent(Placed event) {}
    }

    /** As repositories, HTTP clients and mappers are. */
    @Test
    void guardsWhatIsAProxyOfAnInterface() {
        follower.withBean("byJava", Purchases.class, LeaderOnlyKindsTests::proxyOfJava)
                .withBean(
                        "bySpring",
                        Purchases.class,
                        () -> ProxyFactory.getProxy(
                                Purchases.class, (org.aopalliance.intercept.MethodInterceptor) call -> 7))
                .run(context -> context.getBeansOfType(Purchases.class).values().forEach(purchases -> {
                    assertThat(purchases.count()).isEqualTo(7);
                    assertThatExceptionOfType(NotLeaderException.class)
                            .isThrownBy(purchases::purge)
                            .withMessageStartingWith("Purchases.purge() runs on the leader only");
                }));
    }

    private static Purchases proxyOfJava() {
        return (Purchases) Proxy.newProxyInstance(
                Purchases.class.getClassLoader(), new Class<?>[] {Purchases.class}, (proxy, method, arguments) -> 7);
    }

    interface Purchases {
        @LeaderOnly
        int purge();

        int count();
    }

    @Test
    void refusesCallsWithinOneObjectUnlessTheyBelongToTheSameLeadership() {
        assertThat(faultsOf(Calling.class))
                .hasSize(5)
                .allMatch(fault -> fault.contains("Calling.work() is called by"))
                .anyMatch(fault -> fault.contains("direct()"))
                .anyMatch(fault -> fault.contains("byWayOfAnother()"))
                .anyMatch(fault -> fault.contains("later()"))
                .anyMatch(fault -> fault.contains("privateTimer()"))
                .anyMatch(fault -> fault.contains("changed()"));
    }

    @Test
    void refusesACallOfAJobWithinItsObjectThatCouldOverlapARun() {
        assertThat(faultsOf(Books.class))
                .singleElement()
                .asString()
                .contains("Books.bill() is called by closeBooks()", "preventOverlap = false");
    }

    static class Books {

        @LeaderOnly
        @Scheduled(cron = "@daily")
        void bill() {}

        @LeaderOnly(preventOverlap = false)
        @Scheduled(cron = "@daily")
        void remind() {}

        @LeaderOnly
        void closeBooks() {
            bill();
            remind();
        }

        @OnLeaderElected
        void elected() {
            bill();
        }
    }

    private List<String> faultsOf(Class<?> bean) {
        List<String> faults = new ArrayList<>();
        follower.withBean(bean).run(context -> {
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure());
            ((OmniPaxosStartupException) cause).faults().forEach(fault -> faults.add(fault.toString()));
        });
        return faults;
    }

    /** As where a class above says when, and the bean says what. */
    @Test
    void refusesCallsByInheritedMethods() {
        assertThat(faultsOf(Monthly.class))
                .hasSize(3)
                .anyMatch(fault -> fault.contains("Monthly.settle() is called by tick()"))
                .anyMatch(fault -> fault.contains("Monthly.settle() is called by byHand()"))
                .anyMatch(fault -> fault.contains("Monthly.settle() is called by first()"));
    }

    interface Repeated<T> {

        default void first() {
            settle(null);
        }

        void settle(T what);
    }

    abstract static class Template<T> implements Repeated<T> {

        @Scheduled(fixedDelay = 1000)
        void tick() {
            inTurn();
        }

        protected void inTurn() {
            settle(null);
        }

        public void byHand() {
            settle(null);
        }

        public void replaced() {
            settle(null);
        }

        /** Runs on the proxy itself, which guards what it calls. */
        public final void once() {
            settle(null);
        }
    }

    static class Monthly extends Template<String> {

        @Override
        public void byHand() {
            super.byHand();
        }

        @Override
        public void replaced() {}

        @Override
        @LeaderOnly
        public void settle(String what) {}
    }

    /** Spring calls them all the same. */
    @Test
    void refusesWorkThatRunsEverywhereOrNowhere() {
        assertThat(faultsOf(Hidden.class))
                .hasSize(2)
                .anyMatch(fault -> fault.contains("Hidden.privately() would run on every node"))
                .anyMatch(fault -> fault.contains("Hidden.inFamily() would run on every node"));
        assertThat(faultsOf(Revoked.class))
                .singleElement()
                .asString()
                .contains("Revoked.stop(LeaderRevokedEvent) would never run");
    }

    @Test
    void refusesStartupWorkThatARollingUpdateSkips() {
        assertThat(faultsOf(AtStartup.class))
                .hasSize(3)
                .allMatch(fault -> fault.contains("@RunOnce") && fault.contains("@LeaderOnly(otherwise = SKIP)"))
                .anyMatch(fault -> fault.contains("AtStartup.ready()"))
                .anyMatch(fault -> fault.contains("AtStartup.run("))
                .anyMatch(fault -> fault.contains("AtStartup.onApplicationEvent("));
    }

    @Test
    void refusesListenersWhoseRejectionNobodyWouldNotice() {
        assertThat(faultsOf(Detached.class))
                .hasSize(2)
                .allMatch(fault -> fault.contains("@LeaderOnly(otherwise = REJECT)"))
                .anyMatch(fault -> fault.contains("Detached.afterCommit("))
                .anyMatch(fault -> fault.contains("Detached.later("));
    }

    static class Detached {

        @LeaderOnly
        @TransactionalEventListener
        void afterCommit(OrderPlaced event) {}

        @LeaderOnly
        @Async
        @EventListener
        void later(OrderPlaced event) {}

        @LeaderOnly
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(OrderPlaced event) {}

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.REJECT)
        @TransactionalEventListener
        void intended(OrderPlaced event) {}
    }

    static class AtStartup implements ApplicationListener<ContextRefreshedEvent>, CommandLineRunner {

        @Override
        @LeaderOnly
        public void run(String... arguments) {}

        @Override
        @LeaderOnly
        public void onApplicationEvent(ContextRefreshedEvent event) {}

        @LeaderOnly
        @EventListener(ApplicationReadyEvent.class)
        void ready() {}

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @EventListener(ApplicationReadyEvent.class)
        void intended() {}

        @LeaderOnly
        @EventListener({ApplicationReadyEvent.class, LeaderElectedEvent.class})
        void alsoAtAnElection() {}
    }

    static class Revoked {
        @LeaderOnly
        @EventListener
        void stop(LeaderRevokedEvent event) {}
    }

    @LeaderOnly
    static class Hidden {

        @Scheduled(fixedDelay = 1000)
        private void privately() {}

        @Scheduled(fixedDelay = 1000)
        protected void inFamily() {}

        private void helper() {}
    }

    static class Calling {

        void direct() {
            work();
        }

        void byWayOfAnother() {
            hidden();
        }

        private void hidden() {
            work();
        }

        Runnable later() {
            return this::work;
        }

        @LeaderOnly
        void work() {}

        @Scheduled(fixedDelay = 1000)
        private void privateTimer() {
            work();
        }

        @OnLeaderChanged
        void changed() {
            work();
        }

        @OnLeaderElected
        void elected() {
            work();
        }

        /** It holds the leadership itself. */
        @LeaderOnly
        void guarded() {
            work();
        }

        void anotherObject(List<Calling> others) {
            others.get(0).work();
        }
    }
}
