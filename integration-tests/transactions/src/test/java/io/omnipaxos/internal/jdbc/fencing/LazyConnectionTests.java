package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.spring.FakeLeadership;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

class LazyConnectionTests {

    private static final String URL = "jdbc:h2:mem:lazy-route;DB_CLOSE_DELAY=-1";

    private final AtomicReference<String> tenant = new AtomicReference<>();

    @Test
    void jobSelectsItsTenantBeforeItsFirstStatement() {
        JdbcTemplate outside = new JdbcTemplate(new DriverManagerDataSource(URL));
        outside.execute("create schema a; create table a.invoice (id int); create table public.invoice (id int)");
        DataSource database = new DelegatingDataSource(new LazyConnectionDataSourceProxy(routing()));
        FakeLeadership leadership = new FakeLeadership().lead(1);

        Applications.on(database, leadership)
                .withPropertyValues("omnipaxos.fencing.table-name=public.omnipaxos_fence")
                .run(context -> ServerTransactionContract.job(
                        context.getBean(Fencing.class), leadership, 1, "bill", new AtomicBoolean(), () -> {
                            tenant.set("a");
                            new JdbcTemplate(database).update("insert into invoice values (1)");
                        }));

        assertThat(outside.queryForList("select id from a.invoice")).hasSize(1);
        outside.execute("shutdown");
    }

    @Test
    void textOfALazyProxyShowsWhetherItHasATarget() throws SQLException {
        DataSource lazy = new LazyConnectionDataSourceProxy(new DriverManagerDataSource("jdbc:h2:mem:"));
        try (Connection connection = lazy.getConnection()) {
            assertThat(Pools.hasTarget(connection)).isFalse();

            connection.getMetaData();

            assertThat(Pools.hasTarget(connection)).isTrue();
        }
    }

    private DataSource routing() {
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        routing.setDefaultTargetDataSource(new DriverManagerDataSource(URL));
        routing.setTargetDataSources(Map.of("a", new DriverManagerDataSource(URL + ";SCHEMA=A")));
        routing.afterPropertiesSet();
        return routing;
    }
}
