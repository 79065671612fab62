package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.jdbc.fencing.transaction.StatementObserver;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.MutablePropertyValues;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.CustomScopeConfigurer;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Each data source bean fences, and stays what it was for everything else. */
@ExtendWith(OutputCaptureExtension.class)
class DataSourceProxyTests {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=60";
    private final DataSource plain = new DriverManagerDataSource(url);
    private final JdbcTemplate observer = new JdbcTemplate(plain);
    private final FakeLeadership leadership = new FakeLeadership().lead(1);
    private final ApplicationContextRunner replica = Applications.withoutManager(leadership)
            .withPropertyValues("omnipaxos.mode=database", "url=" + url)
            .withBean(BareWork.class)
            .withBean(FakeLocks.class);

    DataSourceProxyTests() {
        observer.execute("create table note (id int)");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {HikariDataSource.class, org.apache.tomcat.jdbc.pool.DataSource.class, BasicDataSource.class})
    <T extends DataSource> void poolKeepsItsClassAndItsConnections(Class<T> type) {
        replica.withBean(type, () -> pool(type)).run(context -> {
            T pool = context.getBean(type);
            try (Connection connection = pool.getConnection()) {
                assertThat(StatementObserver.behind(connection)).isNull();
            }
            assertFences(context, new JdbcTemplate(pool));
        });
    }

    @Test
    void privateFieldOfHikariServesThePoolMeters() {
        replica.withBean(HikariDataSource.class, () -> pool(HikariDataSource.class))
                .run(context -> {
                    HikariDataSource pool = context.getBean(HikariDataSource.class);
                    pool.getConnection().close();

                    assertThat(new DirectFieldAccessor(pool).getPropertyValue("pool"))
                            .isSameAs(pool.getHikariPoolMXBean());
                    assertThat(pool.unwrap(HikariDataSource.class)).isSameAs(pool);
                });
    }

    @Test
    void fencedConnectionKeepsTheClassOfTheDriver() {
        replica.withBean(DataSource.class, () -> plain)
                .run(context -> context.getBean(BareWork.class)
                        .leader(() -> assertThat(connectionOf(context)).isInstanceOf(JdbcConnection.class)));
    }

    @Test
    void userOfTheOriginalJoinsATransactionOfTheProxy() {
        replica.withBean(DataSource.class, () -> plain)
                .run(context -> new TransactionTemplate(new JdbcTransactionManager(context.getBean(DataSource.class)))
                        .executeWithoutResult(status -> {
                            observer.update("insert into note values (1)");
                            status.setRollbackOnly();
                        }));

        assertThat(observer.queryForList("select id from note")).isEmpty();
    }

    @Test
    void spyIsFencedAndVerifiable() {
        replica.withBean(DataSource.class, () -> spy(plain)).run(context -> {
            assertFences(context, new JdbcTemplate(context.getBean(DataSource.class)));

            verify(context.getBean(DataSource.class), atLeastOnce()).getConnection();
        });
    }

    @Test
    void scopedDataSourceIsFenced() {
        replica.withUserConfiguration(Scoped.class)
                .run(context -> assertFences(context, new JdbcTemplate(context.getBean(DataSource.class))));
    }

    @Test
    void transactionAwareProxyAroundAPoolThatIsNoBeanIsFenced() {
        replica.withBean(DataSource.class, () -> new TransactionAwareDataSourceProxy(plain))
                .run(context -> assertFences(context, new JdbcTemplate(context.getBean(DataSource.class))));
    }

    @Test
    void finalClassIsFencedInTemplateBeansAndReported(CapturedOutput output) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url);

        replica.withBean("ofDriver", JdbcDataSource.class, () -> source)
                .withBean(JdbcTemplate.class, () -> new JdbcTemplate(source))
                .run(context -> assertFences(context, context.getBean(JdbcTemplate.class)));

        assertThat(output.getAll()).contains("'ofDriver'", "Wrap it in a DelegatingDataSource");
    }

    @Test
    void classWithAFieldThatTheApplicationCanReachGetsNoProxy() {
        WithField source = new WithField();

        replica.withBean(WithField.class, () -> source)
                .run(context -> assertThat(context.getBean(WithField.class)).isSameAs(source));
    }

    @Test
    void connectionThatJtaHasEnlistedGetsACheckOfTheLease() {
        observer.execute(SqlDialect.H2.createTable(FencingSettings.DEFAULT_TABLE));
        DataSource enlisting = new DelegatingDataSource(plain) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = mock(Connection.class, delegatesTo(super.getConnection()));
                doReturn(false).when(connection).getAutoCommit();
                doThrow(new SQLException("A global transaction is running"))
                        .when(connection)
                        .setAutoCommit(true);
                return connection;
            }
        };

        replica.withBean(DataSource.class, () -> enlisting)
                .run(context -> assertFences(context, new JdbcTemplate(context.getBean(DataSource.class))));
    }

    @Test
    void advisedTemplateIsFenced() {
        BeanNameAutoProxyCreator aspect = new BeanNameAutoProxyCreator();
        aspect.setBeanNames("template");
        aspect.setProxyTargetClass(true);

        replica.withBean(BeanNameAutoProxyCreator.class, () -> aspect)
                .withBean("template", JdbcTemplate.class, () -> new JdbcTemplate(plain))
                .run(context -> {
                    assertThat(AopUtils.isCglibProxy(context.getBean("template")))
                            .isTrue();
                    assertFences(context, context.getBean(JdbcTemplate.class));
                });
    }

    @Test
    void nodeThatIsSwitchedOffHasNoProxy() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.enabled=false")
                .withBean(DataSource.class, () -> plain)
                .run(context -> assertThat(context.getBean(DataSource.class)).isSameAs(plain));
    }

    @Test
    void productWithoutTransactionsGetsACheckOfTheLease() throws SQLException {
        Statement statement = mock();
        DatabaseMetaData product = mock();
        given(product.getDatabaseProductName()).willReturn("ClickHouse");
        Connection connection = mock();
        given(connection.getAutoCommit()).willReturn(true);
        given(connection.getMetaData()).willReturn(product);
        given(connection.createStatement()).willReturn(statement);
        DataSource source = new DriverManagerDataSource() {
            @Override
            public Connection getConnection() {
                return connection;
            }
        };

        replica.withBean(DataSource.class, () -> source).run(context -> {
            JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            context.getBean(BareWork.class).leader(() -> {
                jdbc.update("insert into note values (1)");
                leadership.lead(2);
                assertThatExceptionOfType(StaleTokenException.class)
                        .isThrownBy(() -> jdbc.update("insert into note values (2)"));
            });
        });

        verify(statement).executeUpdate("insert into note values (1)");
        verify(statement, never()).executeUpdate("insert into note values (2)");
        verify(connection, never()).setAutoCommit(false);
    }

    @Test
    void furtherDatabaseWithoutTheTableCanBeReadAndRefusesItsFirstWrite() {
        Applications.on(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID()), leadership)
                .withPropertyValues("omnipaxos.mode=database", "omnipaxos.fencing.initialize-schema=never")
                .withUserConfiguration(Reports.class)
                .withBean("reports", DataSource.class, () -> plain)
                .run(context -> {
                    JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
                    Reports reports = context.getBean(Reports.class);

                    reports.run(() ->
                            assertThat(jdbc.queryForList("select id from note")).isEmpty());
                    assertThatIllegalStateException()
                            .isThrownBy(() -> reports.run(() -> jdbc.update("insert into note values (1)")))
                            .withMessageContainingAll("'reporting'", "former leader", "initialize-schema=always");
                });

        assertThat(observer.queryForList("select id from note")).isEmpty();
    }

    /** The first write creates the table, and a successor then raises the row. */
    private void assertFences(ApplicationContext context, JdbcTemplate jdbc) {
        context.getBean(BareWork.class).leader(() -> {
            jdbc.update("insert into note values (1)");
            observer.update("update omnipaxos_fence set token = 2 where resource_kind = 'leader'");
            leadership.lead(2);
            assertThatExceptionOfType(StaleTokenException.class)
                    .isThrownBy(() -> jdbc.update("insert into note values (2)"));
        });

        assertThat(observer.queryForList("select id from note", Integer.class)).containsExactly(1);
    }

    private <T extends DataSource> T pool(Class<T> type) {
        T pool = BeanUtils.instantiateClass(type);
        PropertyAccessorFactory.forBeanPropertyAccess(pool)
                .setPropertyValues(
                        new MutablePropertyValues()
                                .add("driverClassName", "org.h2.Driver")
                                .add("url", url)
                                .add("jdbcUrl", url),
                        true);
        return pool;
    }

    private static Connection connectionOf(ApplicationContext context) {
        try (Connection connection = context.getBean(DataSource.class).getConnection()) {
            assertThat(StatementObserver.behind(connection)).isNotNull();
            return connection;
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    static class WithField extends DriverManagerDataSource {

        volatile String tenant = "";
    }

    static class Scoped {

        @Bean
        static CustomScopeConfigurer scopes() {
            CustomScopeConfigurer scopes = new CustomScopeConfigurer();
            scopes.addScope("refresh", new SimpleThreadScope());
            return scopes;
        }

        @Bean
        @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
        DataSource dataSource(ApplicationContext context) {
            return new DriverManagerDataSource(context.getEnvironment().getRequiredProperty("url"));
        }
    }

    static class Reports {

        @Bean
        static JdbcTransactionManager reporting(DataSource reports) {
            return new JdbcTransactionManager(reports);
        }

        @LeaderOnly
        @Transactional("reporting")
        public void run(Runnable body) {
            body.run();
        }
    }
}
