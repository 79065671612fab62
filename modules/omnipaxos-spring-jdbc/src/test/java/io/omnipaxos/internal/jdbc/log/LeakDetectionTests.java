package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LeakDetectionTests {

    private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);

    @ParameterizedTest
    @MethodSource("io.omnipaxos.internal.jdbc.log.PoolsTests#proxies")
    void onlyTheConnectionsOfTheApplicationAreWatched(UnaryOperator<DataSource> proxy) throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:h2:mem:");
            pool.setScheduledExecutor(timers);
            pool.setMaxLifetime(0);
            pool.setLeakDetectionThreshold(Duration.ofDays(10).toMillis());
            try (ReservedConnection reserved = new ReservedConnection(proxy.apply(pool), Duration.ofMinutes(1))) {
                reserved.run("SELECT 1", new Object[0], PreparedStatement::execute);
                assertThat(pendingWarnings()).isZero();

                Connection own = pool.getConnection();
                assertThat(pendingWarnings()).isOne();
                own.close();
            }
        } finally {
            timers.shutdownNow();
        }
    }

    private long pendingWarnings() {
        timers.purge();
        return timers.getQueue().stream()
                .filter(task -> ((Delayed) task).getDelay(TimeUnit.DAYS) > 1)
                .count();
    }
}
