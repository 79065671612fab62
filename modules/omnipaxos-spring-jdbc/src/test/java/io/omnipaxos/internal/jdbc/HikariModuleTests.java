package io.omnipaxos.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.internal.jdbc.fencing.connection.DataSourceProxies;
import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** On the module path, HikariCP does not open its classes to reflection. */
class HikariModuleTests {

    private static final String MODULE = "com.zaxxer.hikari";

    @Test
    @SuppressWarnings("try")
    void statementsAndFailuresAreObserved() throws Exception {
        DataSource pool = poolInItsModule(ClassLoader.getPlatformClassLoader());
        List<String> events = new ArrayList<>();

        try (AutoCloseable closed = (AutoCloseable) pool) {
            new TransactionTemplate(new JdbcTransactionManager(pool)).executeWithoutResult(status -> {
                ConnectionHolder holder = (ConnectionHolder) TransactionSynchronizationManager.getResource(pool);
                assertThat(NonPublicMember.HIKARI_DELEGATE.isMissingIn(holder.getConnection()))
                        .isTrue();
                ConnectionHooks hooks = new ConnectionHooks(holder, true);
                hooks.beforeNextStatement(() -> events.add("statement"));
                hooks.watchFailures((failure, source) -> events.add("failure"));

                assertThatExceptionOfType(DataAccessException.class)
                        .isThrownBy(() -> new JdbcTemplate(pool).execute("select 1 / 0"));

                assertThat(events).containsExactly("statement", "failure");
                assertThat(hooks.seesAllFailures()).isTrue();
                hooks.remove();
            });
        }
    }

    @Test
    @SuppressWarnings("try")
    void poolGetsAProxyOfItsClass() throws Exception {
        DataSource pool = poolInItsModule(HikariModuleTests.class.getClassLoader());

        try (AutoCloseable closed = (AutoCloseable) pool) {
            Object proxy = DataSourceProxies.inPlaceOf("pool", pool);

            assertThat(proxy).isInstanceOf(pool.getClass()).isInstanceOf(DataSourceProxies.Fenced.class);
            assertThat(new JdbcTemplate((DataSource) proxy).queryForObject("select 1", Integer.class))
                    .isOne();
        }
    }

    private static DataSource poolInItsModule(ClassLoader parent) throws Exception {
        ModuleLayer boot = ModuleLayer.boot();
        ModuleFinder jars = ModuleFinder.of(jarOf(HikariDataSource.class), jarOf(Logger.class));
        Configuration modules = boot.configuration().resolve(jars, ModuleFinder.of(), Set.of(MODULE));
        Object pool = boot.defineModulesWithOneLoader(modules, parent)
                .findLoader(MODULE)
                .loadClass(HikariDataSource.class.getName())
                .getConstructor()
                .newInstance();
        new BeanWrapperImpl(pool).setPropertyValue("dataSource", new DriverManagerDataSource("jdbc:h2:mem:"));
        return (DataSource) pool;
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
