package io.omnipaxos.internal.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Reports a full HikariCP pool that lends no connection within its own timeout. The counters cannot tell it from a busy pool, so a
 * probe joins the threads that wait. Needs HikariCP and Spring JDBC. Thread-safe, and does not block.
 */
public final class ExhaustedPools implements Supplier<Optional<String>> {

    private final ConfigurableListableBeanFactory beans;
    private final List<String> names;
    private final int reserved;
    private final Executor probes;
    private final Set<DataSource> probed = ConcurrentHashMap.newKeySet();
    private final Set<DataSource> timedOut = ConcurrentHashMap.newKeySet();

    /** @param reserved how many connections of a pool the node may keep for itself */
    public ExhaustedPools(ConfigurableListableBeanFactory beans, int reserved, Executor probes) {
        this.beans = beans;
        this.names = List.of(beans.getBeanNamesForType(DataSource.class, false, false));
        this.reserved = reserved;
        this.probes = probes;
    }

    @Override
    public Optional<String> get() {
        for (String name : names) {
            if (beans.containsSingleton(name) && beans.getBean(name) instanceof DataSource source) {
                Optional<String> problem = new Hikari().check(source);
                if (problem.isPresent()) {
                    return problem;
                }
            }
        }
        return Optional.empty();
    }

    /** Has all references to HikariCP, so that the outer class links without it. */
    private final class Hikari {

        Optional<String> check(DataSource source) {
            if (!(Pools.find(source) instanceof HikariDataSource pool)) {
                return Optional.empty();
            }
            HikariPoolMXBean counters = pool.getHikariPoolMXBean();
            int size = pool.getMaximumPoolSize();
            // One long run fills a pool with a single connection, and would do so on the next node too.
            if (counters == null || size - reserved <= 1 || counters.getActiveConnections() < size) {
                timedOut.remove(pool);
            } else if (timedOut.contains(pool) || counters.getThreadsAwaitingConnection() > 0) {
                startProbe(pool);
            }
            return timedOut.contains(pool)
                    ? Optional.of("the connection pool " + pool.getPoolName() + " is exhausted")
                    : Optional.empty();
        }
    }

    private void startProbe(DataSource pool) {
        if (probed.add(pool)) {
            probes.execute(() -> probe(pool));
        }
    }

    private void probe(DataSource pool) {
        try {
            pool.getConnection().close();
            timedOut.remove(pool);
        } catch (SQLException timeout) {
            timedOut.add(pool);
        } finally {
            probed.remove(pool);
        }
    }
}
