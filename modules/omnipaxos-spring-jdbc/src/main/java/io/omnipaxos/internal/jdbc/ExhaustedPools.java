package io.omnipaxos.internal.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.omnipaxos.internal.spring.candidacy.AdditionalCheck;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Reports a full HikariCP pool that lends no connection within its own timeout. The counters cannot tell it from a busy pool, so a
 * probe joins the threads that wait. Needs HikariCP and Spring JDBC. Thread-safe, and does not block.
 *
 * <p>A run that fills a pool would do so on the next node too, and a pool does not reveal who has its connections. It serves its waiters
 * in order, so only a run that has lasted for the probe's whole wait can have caused the timeout. The pool is not reported while there
 * is such a run, unless that run has been waiting for the pool all the time.
 */
public final class ExhaustedPools implements AdditionalCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ExhaustedPools.class);

    private final ConfigurableListableBeanFactory beans;
    private final List<String> names;
    private final int reserved;
    private final Supplier<Map<?, List<Thread>>> runs;
    private final Executor executor;
    private final Map<DataSource, Probe> probes = new ConcurrentHashMap<>();

    /** The full pools whose latest probe has timed out. */
    private final Map<DataSource, Cause> timedOut = new ConcurrentHashMap<>();

    private enum Cause {
        POSSIBLY_A_RUN,
        OTHER_WORK
    }

    /**
     * @param reserved how many connections of a pool the node may keep for itself
     * @param runs supplies the runs that a handover would interrupt, each with its threads
     */
    public ExhaustedPools(
            ConfigurableListableBeanFactory beans,
            int reserved,
            Supplier<Map<?, List<Thread>>> runs,
            Executor executor) {
        this.beans = beans;
        this.names = List.of(beans.getBeanNamesForType(DataSource.class, false, false));
        this.reserved = reserved;
        this.runs = runs;
        this.executor = executor;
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
            // One long transaction fills a pool with a single connection, and would do so on the next node too.
            if (counters == null || size - reserved <= 1 || counters.getActiveConnections() < size) {
                timedOut.remove(pool);
            } else if (timedOut.containsKey(pool) || counters.getThreadsAwaitingConnection() > 0) {
                continueProbe(pool, pool.getPoolName());
            }
            return timedOut.get(pool) == Cause.OTHER_WORK
                    ? Optional.of("the connection pool " + pool.getPoolName() + " is exhausted. If a leader task or a"
                            + " leader-only call needs all its connections, enlarge the pool")
                    : Optional.empty();
        }
    }

    private void continueProbe(DataSource pool, String name) {
        Probe started = new Probe(pool, name);
        Probe present = probes.putIfAbsent(pool, started);
        if (present == null) {
            executor.execute(started);
        } else {
            present.observeRuns();
        }
    }

    /** One request for a connection. */
    private final class Probe implements Runnable {

        private final DataSource pool;
        private final String name;

        private volatile @Nullable Thread thread;

        /** The runs that have waited for the pool at every check during this probe; null before the first. Guarded by this. */
        private @Nullable Set<Object> starved;

        Probe(DataSource pool, String name) {
            this.pool = pool;
            this.name = name;
        }

        @Override
        public void run() {
            try {
                request(new HashSet<>(runs.get().keySet()));
            } finally {
                probes.remove(pool);
            }
        }

        private void request(Set<Object> earlierRuns) {
            try {
                thread = Thread.currentThread();
                pool.getConnection().close();
                timedOut.remove(pool);
            } catch (SQLException timeout) {
                Cause cause = cause(earlierRuns);
                if (timedOut.put(pool, cause) != cause && cause == Cause.POSSIBLY_A_RUN) {
                    LOG.info(
                            "The connection pool {} is exhausted. This node does not step aside for that while a running job may"
                                    + " hold the connections",
                            name);
                }
            }
        }

        private synchronized Cause cause(Set<Object> earlierRuns) {
            if (starved != null) {
                earlierRuns.removeAll(starved);
            }
            return Collections.disjoint(earlierRuns, runs.get().keySet()) ? Cause.OTHER_WORK : Cause.POSSIBLY_A_RUN;
        }

        /** All threads that wait for one pool are parked on the same object. */
        synchronized void observeRuns() {
            Thread own = thread;
            Object queue = own == null ? null : LockSupport.getBlocker(own);
            if (queue == null) {
                return;
            }
            Set<Object> waiting = new HashSet<>();
            runs.get().forEach((run, threads) -> {
                if ((starved == null || starved.contains(run))
                        && threads.stream().map(LockSupport::getBlocker).anyMatch(queue::equals)) {
                    waiting.add(run);
                }
            });
            starved = waiting;
        }
    }
}
