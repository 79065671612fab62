package io.omnipaxos.transactions;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesNoArguments;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import javax.sql.DataSource;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.loading.ClassReloadingStrategy;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.tomcat.jdbc.pool.DataSourceProxy;

/** The connection pools. Each detects a lost connection before it lends it again. */
enum Pool {
    HIKARI,
    HIKARI_WITHOUT_AUTO_COMMIT,
    TOMCAT,
    DBCP,
    DRUID_WITH_WALL;

    private static final int SIZE = 4;
    private static final int WAIT_MILLIS = 30_000;
    private static final String DRIVER = FailingDriver.class.getName();

    record Started(DataSource source, IntSupplier lent, AutoCloseable closer) {}

    Started start(String url, boolean autoCommit) throws SQLException {
        return switch (this) {
            case HIKARI -> hikari(url, autoCommit);
            case HIKARI_WITHOUT_AUTO_COMMIT -> hikari(url, false);
            case TOMCAT -> tomcat(url, autoCommit);
            case DBCP -> dbcp(url, autoCommit);
            case DRUID_WITH_WALL -> druid(url, autoCommit);
        };
    }

    private static Started hikari(String url, boolean autoCommit) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDriverClassName(DRIVER);
        pool.setJdbcUrl(url);
        pool.setAutoCommit(autoCommit);
        pool.setMaximumPoolSize(SIZE);
        pool.setConnectionTimeout(WAIT_MILLIS);
        return new Started(
                pool,
                () -> pool.getHikariPoolMXBean() == null
                        ? 0
                        : pool.getHikariPoolMXBean().getActiveConnections(),
                pool);
    }

    private static Started tomcat(String url, boolean autoCommit) {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setDriverClassName(DRIVER);
        pool.setUrl(url);
        pool.setDefaultAutoCommit(autoCommit);
        pool.setInitialSize(1);
        pool.setMinIdle(1);
        pool.setMaxIdle(SIZE);
        pool.setMaxActive(SIZE);
        pool.setMaxWait(WAIT_MILLIS);
        pool.setTestOnBorrow(true);
        pool.setValidationInterval(0);
        return new Started(pool, pool::getActive, () -> pool.close(true));
    }

    private static Started dbcp(String url, boolean autoCommit) {
        BasicDataSource pool = new BasicDataSource();
        pool.setDriverClassName(DRIVER);
        pool.setUrl(url);
        pool.setDefaultAutoCommit(autoCommit);
        pool.setMaxTotal(SIZE);
        pool.setMaxWait(Duration.ofMillis(WAIT_MILLIS));
        return new Started(pool, pool::getNumActive, pool);
    }

    private static Started druid(String url, boolean autoCommit) throws SQLException {
        DruidDataSource pool = new DruidDataSource();
        pool.setDriver(new FailingDriver());
        pool.setUrl(url);
        pool.setFilters("stat,wall");
        pool.setDefaultAutoCommit(autoCommit);
        pool.setMaxActive(SIZE);
        pool.setMaxWait(WAIT_MILLIS);
        pool.setTestOnBorrow(true);
        return new Started(pool, pool::getActiveCount, pool);
    }

    // Changes the classes themselves, because the library treats a subclass or a proxy as a data source that may route.
    static {
        ByteBuddyAgent.install();
        for (Class<?> type :
                List.of(HikariDataSource.class, DataSourceProxy.class, BasicDataSource.class, DruidDataSource.class)) {
            new ByteBuddy()
                    .redefine(type)
                    .visit(Advice.to(Borrowing.class).on(named("getConnection").and(takesNoArguments())))
                    .make()
                    .load(type.getClassLoader(), ClassReloadingStrategy.fromInstalledAgent());
        }
    }

    static final class Borrowing {

        @Advice.OnMethodEnter
        static void before() throws SQLException {
            Fault.beforeBorrow();
        }
    }
}
