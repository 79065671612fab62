package io.omnipaxos.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

class ExhaustedPoolsTests {

    private final HikariDataSource pool = mock();
    private final HikariPoolMXBean counters = mock();
    private final Queue<Runnable> probes = new ArrayDeque<>();

    @ParameterizedTest
    @CsvSource({"1, 0, 1, 5", "2, 1, 2, 5", "10, 1, 10, 0", "10, 0, 0, 5"})
    void aPoolIsLeftAloneIfItHasOneConnectionOrNobodyWaitsOrItIsNotFull(
            int size, int reserved, int active, int waiting) {
        assertThat(check(size, reserved, active, waiting).get()).isEmpty();
        assertThat(probes).isEmpty();
    }

    @Test
    void aFullPoolIsExhaustedFromATimeoutUntilItLendsAgain() throws SQLException {
        ExhaustedPools check = check(10, 1, 10, 5);
        assertThat(check.get()).isEmpty();
        assertThat(check.get()).isEmpty();
        assertThat(probes).hasSize(1);

        when(pool.getConnection()).thenThrow(new SQLException());
        probes.remove().run();
        when(counters.getThreadsAwaitingConnection()).thenReturn(0);
        assertThat(check.get()).isPresent();

        doReturn(mock(Connection.class)).when(pool).getConnection();
        probes.remove().run();
        assertThat(check.get()).isEmpty();
    }

    private ExhaustedPools check(int size, int reserved, int active, int waiting) {
        when(pool.getHikariPoolMXBean()).thenReturn(counters);
        when(pool.getMaximumPoolSize()).thenReturn(size);
        when(counters.getActiveConnections()).thenReturn(active);
        when(counters.getThreadsAwaitingConnection()).thenReturn(waiting);
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("pool", pool);
        return new ExhaustedPools(beans, reserved, probes::add);
    }
}
