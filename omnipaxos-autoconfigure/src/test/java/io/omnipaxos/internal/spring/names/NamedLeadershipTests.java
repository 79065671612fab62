package io.omnipaxos.internal.spring.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.omnipaxos.internal.operations.actuate.OmniPaxosHealthIndicator;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeadershipScope;
import io.omnipaxos.spring.NamedLeaderElectedEvent;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosHealthAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosJdbcAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosMetricsAutoConfiguration;
import io.omnipaxos.spring.jdbc.FencingToken;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import jakarta.annotation.PreDestroy;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Names and locks in the context of a real node that is a cluster of one. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("try")
class NamedLeadershipTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues(
                    "omnipaxos.storage.type=memory",
                    "omnipaxos.single-node=true",
                    "omnipaxos.session.duration=1m",
                    "omnipaxos.health.leaderless-after=1m");

    private final ApplicationContextRunner billing = runner.withBean(Billing.class);

    @Test
    @Tag("feature")
    void aMethodRunsOnlyUnderItsOwnName() {
        billing.withPropertyValues("omnipaxos.names.excluded=reports").run(context -> {
            held(context, "invoices");
            await().until(context.getBean(Leadership.class)::isLeader);
            Billing bean = context.getBean(Billing.class);

            assertThat(bean.bill()).isEqualTo(token(context, "invoices"));
            assertThat(bean.unnamed(() -> "run")).isEqualTo("run");
            assertThatThrownBy(() -> bean.report(() -> 1))
                    .isInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("reports");
        });
    }

    @Test
    void isLeaderAnswersForTheNameOfTheWork() {
        billing.run(context -> {
            Leadership leadership = context.getBean(Leadership.class);
            Leadership reports = held(context, "reports");
            await().until(leadership::isLeader);

            context.getBean(Billing.class).report(() -> {
                assertThat(leadership.isLeader()).isTrue();
                context.getBean(Leaderships.class).withdraw("reports");
                await().until(() -> !reports.isLeader());
                assertThat(leadership.isLeader()).isFalse();
                return true;
            });

            assertThat(leadership.isLeader()).isTrue();
        });
    }

    @Test
    void theLeadershipBeanHasTheTokenOfNamedWork() {
        billing.withUserConfiguration(Asynchronous.class, Elsewhere.class).run(context -> {
            Leadership leadership = context.getBean(Leadership.class);
            Billing bean = context.getBean(Billing.class);
            Elsewhere elsewhere = context.getBean(Elsewhere.class);
            long invoices = token(context, "invoices");
            long reports = token(context, "reports");

            assertThat(bean.<Long>report(leadership::fencingToken)).isEqualTo(reports);
            assertThat(bean.report(leadership::findFencingToken)).hasValue(reports);
            assertThat(bean.report(() -> leadership.holdsLease(reports))).isTrue();
            assertThat(bean.report(() -> leadership.holdsLease(invoices))).isFalse();
            assertThat(bean.report(() -> elsewhere.async(leadership::fencingToken))
                            .join())
                    .isEqualTo(reports);
            assertThat(elsewhere.reactive(leadership::fencingToken).block()).isEqualTo(invoices);
            FencingToken jdbc = new FencingToken(leadership, new JdbcTemplate(), FencingToken.DEFAULT_TABLE);
            assertThat(bean.<Long>report(jdbc::value)).isEqualTo(reports);
            assertThat(leadership.findFencingToken()).isEmpty();
        });
    }

    @Test
    void theLeadershipBeanPrefersTheTokenOfTheClusterAndThenThatOfTheInnermostName() {
        billing.run(context -> {
            Leadership leadership = context.getBean(Leadership.class);
            Billing bean = context.getBean(Billing.class);
            Leadership invoices = held(context, "invoices");
            long reports = token(context, "reports");
            await().until(leadership::isLeader);
            long cluster = leadership.call(token -> token);
            Supplier<Long> token = leadership::fencingToken;

            assertThat(bean.unnamed(() -> bean.report(token))).isEqualTo(cluster);
            assertThat(bean.report(() -> bean.unnamed(token))).isEqualTo(cluster);
            assertThat(bean.report(() -> leadership.holdsLease(cluster))).isTrue();
            assertThat(invoices.<Long>call(outer -> bean.report(token))).isEqualTo(reports);
            try (FencedLock lock = lock(context, "order-1")) {
                Supplier<OptionalLong> underLock = () -> {
                    try (Admission.Scope scope = lock.bind()) {
                        return leadership.findFencingToken();
                    }
                };
                assertThat(bean.report(underLock)).hasValue(reports);
                assertThat(underLock.get()).isEmpty();
            }
        });
    }

    @Test
    void callbacksAndEventsStayWithTheirName() {
        billing.withBean(Recorder.class).run(context -> {
            Recorder recorder = context.getBean(Recorder.class);
            await().until(() -> recorder.calls.size() >= 5);
            context.close();

            assertThat(recorder.calls)
                    .containsExactlyInAnyOrder(
                            "elected",
                            "event",
                            "elected invoices true",
                            "event invoices",
                            "event reports",
                            "revoked invoices");
        });
    }

    @Test
    void aNameDeclaredAtRunTimeHasEventsAndAMeterAndLockKeysHaveNone() {
        runner.withConfiguration(AutoConfigurations.of(OmniPaxosMetricsAutoConfiguration.class))
                .withBean(SimpleMeterRegistry.class)
                .withBean(Recorder.class)
                .run(context -> {
                    MeterRegistry meters = context.getBean(MeterRegistry.class);
                    held(context, "tenant-7");
                    await().until(() -> context.getBean(Recorder.class).calls.contains("event tenant-7"));
                    await().until(() -> meters.find("omnipaxos.name.leader")
                                    .tag("name", "tenant-7")
                                    .gauge()
                            != null);

                    try (FencedLock lock = lock(context, "order-1")) {
                        assertThat(meters.get("omnipaxos.name.leader")
                                        .tag("name", "tenant-7")
                                        .gauge()
                                        .value())
                                .isOne();
                        assertThat(meters.get("omnipaxos.locks.held").gauge().value())
                                .isOne();
                        assertThat(meters.getMeters())
                                .noneMatch(meter -> meter.getId().toString().contains("order-1"));
                    }
                });
    }

    @Test
    void lazyBeansDeclareTheirNamesAtStartupAndCatchUpLater() {
        runner.withUserConfiguration(LazyBeans.class)
                .withPropertyValues("report.name=daily")
                .run(context -> {
                    assertThat(context.getBean(Leaderships.class).status())
                            .extracting(NameStatus::name)
                            .containsExactly("daily", "invoices");
                    held(context, "invoices");

                    Recorder recorder = context.getBean(Recorder.class);

                    await().until(() -> recorder.calls.contains("elected invoices true"));
                });
    }

    @Test
    void workThatTheNodeBeginsWaitsForTheFirstHolder() {
        runner.withBean(Job.class).run(context -> {
            Job job = context.getBean(Job.class);
            job.run();

            assertThat(context.getBean(Leaderships.class).leader("nightly")).isPresent();
            assertThat(job.runs()).isOne();
        });
    }

    @Test
    void aMethodCannotDropTheNameOfItsClass() {
        runner.withBean(Ambiguous.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("its class has the name"));
    }

    @ParameterizedTest
    @CsvSource({
        "report.name=, blank name",
        "report.name=${missing}, unresolved placeholder",
        "report.name=#{1}, expression",
        "omnipaxos.locks.max-key-length=7, max-key-length",
        "omnipaxos.names.max-names=1, omnipaxos.names.max-names"
    })
    void anUnusableNameFailsAtStartup(String property, String message) {
        billing.withPropertyValues(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                failure ->
                                        assertThat(failure.faults().toString()).contains("Billing.", message)));
    }

    @ParameterizedTest
    @CsvSource({
        "omnipaxos.names.excluded=In_Voices, declares 'invoices'",
        "omnipaxos.names.allowed=reports, which omnipaxos.names.allowed does not",
        "omnipaxos.names.excluded=invoices, also preferred or allowed",
        "omnipaxos.session.duration=3, at least the election timeout",
        "omnipaxos.names.rebalance-interval=-1s, must not be negative",
        "omnipaxos.locks.max-key-length=5000, from 1 to 4096",
        "omnipaxos.locks.max-waiters=0, must be positive"
    })
    void invalidPropertiesFailAtStartup(String property, String message) {
        billing.withPropertyValues("omnipaxos.names.preferred=invoices", property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void environmentVariablesRestrictNamesAndUnknownOnesAreReported(CapturedOutput output) {
        billing.withConfiguration(AutoConfigurations.of(OmniPaxosHealthAutoConfiguration.class))
                .withPropertyValues("report.name=Daily_Reports")
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                                Map.of(
                                        "OMNIPAXOS_NAMES_ALLOWED",
                                        "Daily_Reports, invoces,",
                                        "OMNIPAXOS_NAMES_PREFERRED",
                                        ""))))
                .run(context -> {
                    held(context, "Daily_Reports");

                    assertThat(output).contains("omnipaxos.names.allowed lists 'invoces'", "[Daily_Reports, invoices]");
                    assertThat(context.getBean(OmniPaxosHealthIndicator.class)
                                    .health()
                                    .getDetails())
                            .containsEntry("vacantNames", List.of("invoices"));
                });
    }

    @Test
    void eachNameHasItsOwnScopedBeanAndTheInnermostApplies() {
        billing.withUserConfiguration(Round.class).run(context -> {
            Leadership invoices = held(context, "invoices");
            held(context, "reports");
            await().until(context.getBean(Leadership.class)::isLeader);
            Billing bean = context.getBean(Billing.class);
            Round round = context.getBean(Round.class);
            List<String> ofInvoices = invoices.call(token -> round.state());
            List<String> ofReports = bean.report(round::state);
            List<String> ofCluster = bean.unnamed(round::state);

            assertThat(ofInvoices).isNotSameAs(ofReports).isNotSameAs(ofCluster);
            invoices.run(token -> {
                assertThat(bean.report(round::state)).isSameAs(ofReports);
                assertThat(bean.unnamed(round::state)).isSameAs(ofCluster);
                try (FencedLock lock = lock(context, "order-1");
                        Admission.Scope scope = lock.bind()) {
                    assertThat(round.state()).isSameAs(ofInvoices);
                }
            });
            context.close();
            assertThat(List.of(ofInvoices, ofReports, ofCluster)).containsOnly(List.of("destroyed"));
        });
    }

    @Test
    void jdbcUsesTheInnermostTokenAndALaterGrantLocksOutAnEarlierOne() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:named-fences;DB_CLOSE_DELAY=-1");
        new JdbcTemplate(database)
                .execute(
                        "create table fencing_token (resource varchar(20) primary key, token bigint not null); insert into fencing_token values ('ledger', 0)");
        TransactionTemplate transactions = new TransactionTemplate(new DataSourceTransactionManager(database));
        billing.withConfiguration(AutoConfigurations.of(OmniPaxosJdbcAutoConfiguration.class))
                .withBean(DataSource.class, () -> database)
                .run(context -> {
                    FencingToken fence = context.getBean(FencingToken.class);
                    Runnable claim = () -> transactions.executeWithoutResult(status -> fence.claim("ledger"));
                    Leadership invoices = held(context, "invoices");
                    Leadership cluster = context.getBean(Leadership.class);
                    await().until(cluster::isLeader);

                    invoices.run(token -> {
                        assertThat(fence.value()).isEqualTo(token);
                        cluster.run(inner ->
                                assertThat(fence.value()).isEqualTo(inner).isNotEqualTo(token));
                        claim.run();
                        try (FencedLock lock = lock(context, "order-1");
                                Admission.Scope scope = lock.bind()) {
                            assertThat(fence.value()).isEqualTo(lock.fencingToken());
                            claim.run();
                        }
                        assertThatThrownBy(claim::run).isInstanceOf(StaleTokenException.class);
                    });
                });
    }

    @Test
    void theTokensOfNamesAndLocksFollowAsyncMethodsAndReactor() {
        runner.withUserConfiguration(Asynchronous.class, Elsewhere.class).run(context -> {
            Elsewhere elsewhere = context.getBean(Elsewhere.class);
            Leaderships leaderships = context.getBean(Leaderships.class);
            Leadership invoices = held(context, "invoices");
            ReplicatedMap<String> map =
                    context.getBean(ReplicatedMaps.class).get("progress").requireToken();
            Supplier<Long> write = () -> {
                map.put("key", "value");
                return leaderships.currentFence().orElseThrow().token();
            };

            invoices.run(token -> assertThat(elsewhere.async(write).join()).isEqualTo(token));
            assertThat(elsewhere.reactive(write).block()).isEqualTo(token(context, "invoices"));
            FencedLock lock = lock(context, "order-1");
            try (Admission.Scope scope = lock.bind()) {
                assertThat(elsewhere.async(write).join()).isEqualTo(lock.fencingToken());
                lock.close();
                assertThatThrownBy(elsewhere.async(write)::join).hasCauseInstanceOf(AppendException.class);
            }
            assertThatThrownBy(elsewhere.async(write)::join).hasCauseInstanceOf(NotLeaderException.class);
        });
    }

    @Test
    void theDrainTimeoutCancelsReactiveWorkOfAName() {
        runner.withBean(Elsewhere.class)
                .withPropertyValues("omnipaxos.handover.drain-timeout=50ms")
                .run(context -> {
                    held(context, "invoices");
                    CompletableFuture<Object> endless =
                            context.getBean(Elsewhere.class).endless().toFuture();

                    context.stop();

                    await().until(endless::isDone);
                    assertThatThrownBy(endless::join).hasCauseInstanceOf(NotLeaderException.class);
                });
    }

    @Test
    void namesAndLocksReturnAfterARestartOfTheContext() {
        billing.run(context -> {
            held(context, "invoices");
            lock(context, "order-1").close();
            context.stop();
            assertThatThrownBy(context.getBean(Billing.class)::bill).isInstanceOf(NotLeaderException.class);

            context.start();

            held(context, "invoices");
            assertThat(context.getBean(Billing.class).bill()).isPositive();
            lock(context, "order-1").close();
        });
    }

    @Test
    void aDisabledNodeHoldsNothingAndSaysWhy() {
        billing.withPropertyValues("omnipaxos.enabled=false").run(context -> {
            assertThatThrownBy(context.getBean(Billing.class)::bill).hasMessageContaining("omnipaxos.enabled is false");
            assertThatThrownBy(() -> lock(context, "order-1"))
                    .isInstanceOf(LockException.class)
                    .hasMessageContaining("omnipaxos.enabled is false");
        });
    }

    @Test
    void aChildContextUsesItsOwnPlaceholdersAndTheNodeOfItsParent() {
        runner.run(parent -> billing.withParent(parent)
                .withBean(Recorder.class)
                .withPropertyValues("report.name=of-child")
                .run(child -> {
                    await().until(() ->
                            parent.getBean(Leaderships.class).leader("of-child").isPresent());

                    assertThat(child.getBean(Billing.class).report(() -> 1)).isOne();
                    await().until(() -> child.getBean(Recorder.class).calls.contains("elected invoices true"));
                }));
    }

    private static Leadership held(ApplicationContext context, String name) {
        return await().until(() -> context.getBean(Leaderships.class).get(name), Leadership::isLeader);
    }

    private static long token(ApplicationContext context, String name) {
        return held(context, name).call(token -> token);
    }

    private static FencedLock lock(ApplicationContext context, String key) {
        return context.getBean(FencedLocks.class).tryLock(key).orElseThrow();
    }

    static class Billing {

        @Autowired
        private Leaderships leaderships;

        @LeaderOnly(name = "invoices")
        long bill() {
            return leaderships.get("invoices").fencingToken();
        }

        @LeaderOnly(name = "${report.name:reports}")
        <T> T report(Supplier<T> work) {
            return work.get();
        }

        @LeaderOnly
        <T> T unnamed(Supplier<T> work) {
            return work.get();
        }
    }

    @LeaderOnly(name = "nightly")
    static class Ambiguous {

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        void run() {}
    }

    @LeaderOnly(name = "nightly")
    static class Job {

        private int runs;

        @Scheduled(cron = "0 0 2 * * *")
        void run() {
            runs++;
        }

        int runs() {
            return runs;
        }
    }

    @EnableAsync
    @Configuration(proxyBeanMethods = false)
    static class Asynchronous {}

    static class Elsewhere {

        @Async
        CompletableFuture<Long> async(Supplier<Long> work) {
            return CompletableFuture.completedFuture(work.get());
        }

        @LeaderOnly(name = "invoices")
        Mono<Long> reactive(Supplier<Long> work) {
            return Mono.fromSupplier(work).subscribeOn(Schedulers.boundedElastic());
        }

        @LeaderOnly(name = "invoices")
        Mono<Object> endless() {
            return Mono.never();
        }
    }

    static class Recorder {

        final List<String> calls = new CopyOnWriteArrayList<>();

        @OnLeaderElected
        void elected() {
            calls.add("elected");
        }

        @OnLeaderElected(name = "invoices")
        void electedForInvoices(Leadership leadership, Tenure tenure) {
            calls.add("elected invoices " + leadership.holdsLease(tenure.fencingToken()));
        }

        @OnLeaderRevoked(name = "invoices", stopsWork = true)
        void revoked() {
            calls.add("revoked invoices");
        }

        @EventListener
        void on(LeaderElectedEvent event) {
            calls.add("event");
        }

        @EventListener
        void on(NamedLeaderElectedEvent event) {
            calls.add("event " + event.name());
        }
    }

    @LeadershipScope
    static class Round {

        private final List<String> state = new CopyOnWriteArrayList<>();

        List<String> state() {
            return state;
        }

        @PreDestroy
        void destroy() {
            state.add("destroyed");
        }
    }

    @Lazy
    @Configuration(proxyBeanMethods = false)
    static class LazyBeans {

        @Bean
        Billing billing() {
            throw new IllegalStateException("created at startup");
        }

        @Bean
        Recorder recorder() {
            return new Recorder();
        }
    }
}
