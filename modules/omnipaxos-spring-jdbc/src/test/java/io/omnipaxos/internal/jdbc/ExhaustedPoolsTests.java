package io.omnipaxos.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

class ExhaustedPoolsTests {

    private final HikariDataSource pool = mock();
    private final HikariPoolMXBean counters = mock();
    private final Queue<Runnable> probes = new ArrayDeque<>();
    private final Map<String, List<Thread>> runs = new ConcurrentHashMap<>();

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
        return check(pool, reserved);
    }

    private ExhaustedPools check(HikariDataSource source, int reserved) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("pool", source);
        return new ExhaustedPools(beans, reserved, () -> Map.copyOf(runs), probes::add);
    }

    /** An interrupt ends the probe as its timeout would. */
    @Nested
    class WithARealPool {

        @AutoClose
        private final HikariDataSource real = new HikariDataSource();

        private final List<Thread> threads = new ArrayList<>();
        private final ExhaustedPools check = check(real, 0);
        private Thread probe;

        @BeforeEach
        void fillThePool() throws SQLException {
            real.setJdbcUrl("jdbc:h2:mem:");
            real.setMaximumPoolSize(2);
            real.setConnectionTimeout(600_000);
            real.getConnection();
            real.getConnection();
            park(real::getConnection);
        }

        @AfterEach
        void endTheThreads() {
            threads.forEach(Thread::interrupt);
        }

        @Test
        void aRunThatMayHoldTheConnectionsIsSparedUntilItEnds() throws InterruptedException {
            runs.put("report", List.of(park(this::work)));
            startProbe();
            assertThat(checkAfterTimeout()).isEmpty();

            runs.clear();
            assertThat(checkAfterTimeout()).isPresent();
        }

        @Test
        void aRunThatBeginsAfterTheProbeDelaysNothing() throws InterruptedException {
            startProbe();
            runs.put("report", List.of(park(this::work)));

            assertThat(checkAfterTimeout()).isPresent();
        }

        @Test
        void aRunThatWaitsForThePoolAllTheTimeDelaysNothing() throws InterruptedException {
            runs.put("billing", List.of(park(this::work), park(real::getConnection)));
            startProbe();

            assertThat(checkAfterTimeout()).isPresent();
        }

        @Test
        void aRunThatWaitsForThePoolAtTimesIsSpared() throws InterruptedException {
            List<Thread> waiting = List.of(park(real::getConnection));
            runs.put("report", waiting);
            startProbe();
            check.get();
            runs.put("report", List.of(Thread.currentThread()));
            check.get();
            runs.put("report", waiting);

            assertThat(checkAfterTimeout()).isEmpty();
        }

        @Test
        void aWaitingRunDoesNotEndTheRunThatMayHoldTheConnections() throws InterruptedException {
            runs.put("billing", List.of(park(real::getConnection)));
            runs.put("report", List.of(park(this::work)));
            startProbe();

            assertThat(checkAfterTimeout()).isEmpty();
        }

        private void startProbe() {
            check.get();
            probe = park(Executors.callable(probes.remove()));
        }

        /** Leaves the next probe waiting. */
        private Optional<String> checkAfterTimeout() throws InterruptedException {
            check.get();
            probe.interrupt();
            probe.join();
            startProbe();
            return check.get();
        }

        private boolean work() throws InterruptedException {
            return new CountDownLatch(1).await(1, TimeUnit.HOURS);
        }

        private Thread park(Callable<?> work) {
            Thread thread = new Thread(new FutureTask<>(work));
            threads.add(thread);
            thread.start();
            await().pollInterval(Duration.ofMillis(5)).until(thread::getState, Thread.State.TIMED_WAITING::equals);
            return thread;
        }
    }
}
