package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.OmniPaxosDataSource;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.jdbc.SchemaInitialization;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.SpringProperties;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.test.util.ReflectionTestUtils;

@ExtendWith(OutputCaptureExtension.class)
class H2DatabaseModeTests extends DatabaseModeContract {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.mode=DATABASE");

    @Override
    String url() {
        return "jdbc:h2:mem:" + prefix + ";DB_CLOSE_DELAY=-1";
    }

    @Test
    void qualifierSelectsTheDataSourceAndTheModeIsTheOnlySetting() {
        runner.withUserConfiguration(TwoDataSources.class).run(context -> {
            Instance instance = new Instance(context);
            instance.awaitToken();

            assertThat(new JdbcTemplate(context.getBean("log", DataSource.class))
                            .queryForList("SELECT * FROM omnipaxos_cluster"))
                    .hasSize(1);
            await().until(() ->
                    instance.node().status().orElseThrow().features().level() == 5);
        });
    }

    @Test
    void shippedScriptReplacesTheInitialization() {
        DataSource dataSource = new DriverManagerDataSource(url());
        String script = "io/omnipaxos/spring/database/schema-initial-h2.sql";
        assertThat(faultOf("omnipaxos.database.initialize-schema=never").action())
                .contains(script, "CREATE TABLE IF NOT EXISTS " + prefix + "log")
                .contains("EXISTS " + prefix + "ticket", "EXISTS omnipaxos_fence");

        new ResourceDatabasePopulator(new ClassPathResource(script)).execute(dataSource);
        Instance migrated = start(
                "omnipaxos.database.initialize-schema=never", "omnipaxos.database.table-prefix=PUBLIC.OMNIPAXOS_");

        assertThat(migrated.awaitToken()).isPositive();
        await().until(() -> migrated.node().status().orElseThrow().features().level() == 5);
    }

    @Test
    void locksUseTheLogUntilEveryReplicaHasTheirTable(CapturedOutput output) {
        DataSource dataSource = new DriverManagerDataSource(url());
        String[] migrated = {"omnipaxos.database.initialize-schema=never", "omnipaxos.database.table-prefix=omnipaxos_"
        };
        new ResourceDatabasePopulator(new ClassPathResource(Platform.H2.script())).execute(dataSource);
        Instance without = start(migrated);
        long first = without.lockOnce();
        assertThat(output).contains("Locks take turns in the log", Platform.H2.script("ticket"));

        new ResourceDatabasePopulator(new ClassPathResource(Platform.H2.script("ticket"))).execute(dataSource);
        Instance with = start(migrated);
        long second = with.lockOnce();
        assertThat(with.node().status().orElseThrow().features().level()).isEqualTo(3);
        without.context().close();

        await().until(() -> with.node().status().orElseThrow().features().level() == 5);
        assertThat(second).isStrictlyBetween(first, with.lockOnce());
        assertThat(jdbc().queryForList("SELECT 1 FROM omnipaxos_ticket")).isNotEmpty();
    }

    @Test
    void secondApplicationNeedsItsOwnClusterId() {
        start("spring.application.name=orders").map().put("key", "orders");

        assertThat(faultOf("spring.application.name=billing").description()).contains("'orders'", "'billing'");
        assertThat(start("spring.application.name=billing", "omnipaxos.cluster-id=billing")
                        .map()
                        .get("key"))
                .isEmpty();
        assertThat(start("spring.application.name=renamed", "omnipaxos.cluster-id=omnipaxos")
                        .map()
                        .get("key"))
                .contains("orders");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.context.exit", "spring.context.checkpoint"})
    void trainingRunNeedsNoDatabaseUntilTheNodeStarts(String property) {
        DataSource absent = new DriverManagerDataSource(url() + ";IFEXISTS=TRUE");
        Supplier<LogDatabase> bean = () -> new LogDatabase(absent, prefix, SchemaInitialization.NEVER, null);
        assertThatThrownBy(bean::get).hasMessageContaining("cannot connect");

        SpringProperties.setProperty(property, "onRefresh");
        try {
            LogDatabase database = bean.get();
            ThrowingCallable open = () -> database.open("a", "app", false, true, Duration.ofSeconds(30))
                    .close();
            assertThatThrownBy(open).hasMessageContaining("cannot connect");

            jdbc().execute("SELECT 1");
            assertThatThrownBy(open).hasMessageContaining("cannot use the table");
            assertThatThrownBy(bean::get).hasMessageContaining("cannot use the table");

            new LogDatabase(absent, prefix, SchemaInitialization.ALWAYS, null);
            assertThatNoException().isThrownBy(open);
        } finally {
            SpringProperties.setProperty(property, null);
        }
    }

    @Test
    void unreadyLeaderStepsAsideButLeadsAsALastResort() {
        String[] properties = {
            "omnipaxos.lease.duration=2s", "omnipaxos.step-aside.enabled=true", "omnipaxos.step-aside.interval=20ms"
        };
        Instance unready = start(properties);
        long first = unready.awaitToken();
        Instance ready = start(properties);

        AvailabilityChangeEvent.publish(unready.context(), ReadinessState.REFUSING_TRAFFIC);
        long second = ready.awaitToken();
        ready.context().close();

        assertThat(second).isStrictlyBetween(first, unready.awaitToken());
    }

    @Test
    @SuppressWarnings("try")
    void leaderWithAnExhaustedPoolStepsAside(CapturedOutput output) throws Exception {
        String[] properties = {"pool=3", "omnipaxos.step-aside.enabled=true", "omnipaxos.step-aside.interval=20ms"};
        Instance sick = start(properties);
        long first = sick.awaitToken();
        Instance healthy = start(properties);
        AvailabilityChangeEvent.publish(sick.context(), ReadinessState.ACCEPTING_TRAFFIC);
        HikariDataSource pool = sick.context().getBean(HikariDataSource.class);

        try (Connection one = pool.getConnection();
                Connection other = pool.getConnection()) {
            pool.setConnectionTimeout(250);
            // The pool itself reads a changed timeout only every 30 seconds.
            ReflectionTestUtils.setField(pool.getHikariPoolMXBean(), "connectionTimeout", 250L);
            await().untilAsserted(() -> {
                assertThatThrownBy(pool::getConnection).isInstanceOf(SQLException.class);
                assertThat(output).contains("the connection pool " + pool.getPoolName() + " is exhausted");
            });

            assertThat(healthy.awaitToken()).isGreaterThan(first);
        }
        await().untilAsserted(() -> assertThat(output).contains("healthy and a candidate again"));
    }

    @Test
    void longLeaseDoesNotShortenTheDrain() {
        assertThat(start("omnipaxos.lease.duration=30s")
                        .context()
                        .getBean(NodeSettings.class)
                        .drainTimeout())
                .hasSeconds(10);
    }

    @Test
    void newerFormatStopsReplicas() {
        Instance running = start();
        running.awaitToken();

        jdbc().update("UPDATE " + prefix + "cluster SET format_version = 2");

        await().untilAsserted(() -> assertThat(running.status().failure()).contains("format 2"));
        assertThat(faultOf().description()).contains("format 2");
    }

    @Test
    void reportsUnusableSettings() {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining("one DataSource"));
        runner.withPropertyValues("spring.datasource.url=jdbc:h2:mem:unused")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("has not selected one"));
        assertThat(faultOf("pool=1").action()).contains("maximumPoolSize");
        assertThatThrownBy(() -> start("omnipaxos.database.table-prefix=my-app"))
                .hasStackTraceContaining("unquoted SQL name");
        assertThatThrownBy(() -> start("omnipaxos.lease.duration=5ms")).hasStackTraceContaining("from 500ms");
        assertThatThrownBy(() -> start("omnipaxos.bootstrap=never")).hasStackTraceContaining("may not create one");
    }

    @Test
    void warnsAboutSettingsOfTheOtherMode(CapturedOutput output) {
        start("omnipaxos.pid=3", "omnipaxos.flexible-quorum.read-quorum-size=2", "omnipaxos.join=");
        start("omnipaxos.mode=embedded", "omnipaxos.storage.type=memory");

        assertThat(output)
                .contains(
                        "mode=database: omnipaxos.pid, omnipaxos.flexible-quorum", "mode=embedded: omnipaxos.database");
    }

    @Test
    void contextCanBeRestartedAfterASnapshot() {
        Instance only = start();
        long token = only.awaitToken();

        only.context().stop();
        only.context().start();

        assertThat(only.awaitToken()).isGreaterThan(token);
        long snapshot = only.node().snapshot().join();
        long index = only.map().put("key", "value").index();
        assertThat(index).isGreaterThan(snapshot);
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoDataSources {

        @Bean
        @Primary
        DataSource business() {
            return new DriverManagerDataSource("jdbc:h2:mem:business");
        }

        @Bean
        @OmniPaxosDataSource
        DataSource log() {
            return new DriverManagerDataSource("jdbc:h2:mem:qualified;DB_CLOSE_DELAY=-1");
        }
    }
}
