package io.omnipaxos.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

class PoolsTests {

    @Test
    void knownPoolsAndDriversArePlain() {
        assertThat(List.of(
                        new HikariDataSource(),
                        new HikariDataSource() {},
                        new BasicDataSource(),
                        new org.apache.tomcat.jdbc.pool.DataSource(),
                        new PGSimpleDataSource(),
                        new PGSimpleDataSource() {},
                        new DriverManagerDataSource()))
                .allMatch(Pools::isPlain)
                .allMatch(source -> Pools.isPlain(over(new LazyConnectionDataSourceProxy(), source)));
    }

    @Test
    void anyOtherDataSourceMayRoute() {
        DataSource overriding = new HikariDataSource() {
            @Override
            public Connection getConnection() {
                return mock(Connection.class);
            }
        };

        assertThat(List.of(
                        overriding,
                        new PGSimpleDataSource() {
                            @Override
                            public Connection getConnection(String user, String password) {
                                return mock(Connection.class);
                            }
                        },
                        mock(AbstractDataSource.class),
                        new IsolationLevelDataSourceRouter(),
                        new UserCredentialsDataSourceAdapter(),
                        new DriverManagerDataSource() {},
                        over(new LazyConnectionDataSourceProxy() {}, new HikariDataSource())))
                .noneMatch(Pools::isPlain)
                .noneMatch(source -> Pools.isPlain(over(new LazyConnectionDataSourceProxy(), source)));
    }

    private static DataSource over(LazyConnectionDataSourceProxy proxy, DataSource target) {
        proxy.setTargetDataSource(target);
        return proxy;
    }
}
