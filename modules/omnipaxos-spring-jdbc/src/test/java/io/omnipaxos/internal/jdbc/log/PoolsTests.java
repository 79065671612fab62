package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.jdbc.SchemaInitialization;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

class PoolsTests {

    static Stream<Named<UnaryOperator<DataSource>>> proxies() {
        return Stream.of(
                Named.of("none", pool -> pool),
                Named.of("lazy", LazyConnectionDataSourceProxy::new),
                Named.of(
                        "nested", pool -> new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(pool))),
                Named.of("AOP", pool -> ProxyFactory.getProxy(DataSource.class, new SingletonTargetSource(pool))),
                Named.of("routing", PoolsTests::routing));
    }

    private static DataSource routing(DataSource pool) {
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return null;
            }
        };
        routing.setTargetDataSources(Map.of());
        routing.setDefaultTargetDataSource(pool);
        routing.afterPropertiesSet();
        return routing;
    }

    /** None of them is started. */
    private static List<DataSource> pools(int size) {
        HikariDataSource hikari = new HikariDataSource();
        hikari.setMaximumPoolSize(size);
        org.apache.tomcat.jdbc.pool.DataSource tomcat = new org.apache.tomcat.jdbc.pool.DataSource();
        tomcat.setMaxActive(size);
        BasicDataSource dbcp = new BasicDataSource();
        dbcp.setMaxTotal(size);
        return List.of(hikari, tomcat, dbcp);
    }

    @ParameterizedTest
    @MethodSource("proxies")
    void poolOfOneIsFoundBehindProxies(UnaryOperator<DataSource> proxy) {
        for (DataSource pool : pools(1)) {
            assertThatExceptionOfType(OmniPaxosStartupException.class)
                    .isThrownBy(() -> LogDatabase.checkSharedPool(proxy.apply(pool)))
                    .withMessageContaining("has no other");
        }
    }

    @ParameterizedTest
    @MethodSource("proxies")
    void poolOfTwoIsAccepted(UnaryOperator<DataSource> proxy) {
        for (DataSource pool : pools(2)) {
            assertThatNoException().isThrownBy(() -> LogDatabase.checkSharedPool(proxy.apply(pool)));
        }
    }

    @Test
    void routingWithoutADefaultTargetNamesTheFix() {
        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> new LogDatabase(routing(null), "omnipaxos_", SchemaInitialization.NEVER, null))
                .satisfies(failure -> assertThat(failure.faults().get(0).action())
                        .contains("default target", "@OmniPaxosDataSource"));
    }

    @Test
    void singleConnectionIsRejected() {
        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> LogDatabase.checkSharedPool(new SingleConnectionDataSource()))
                .satisfies(
                        failure -> assertThat(failure.faults().get(0).action()).contains("Use a connection pool"));
    }
}
