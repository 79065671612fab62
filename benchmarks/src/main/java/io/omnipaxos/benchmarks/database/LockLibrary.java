package io.omnipaxos.benchmarks.database;

import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;

/** The compared locks, with their default settings. Each waits until a release is committed. */
enum LockLibrary {
    OMNIPAXOS {
        @Override
        Locks start(DataSource dataSource) {
            FencedLocks locks = Candidates.omniPaxos(dataSource).getBean(FencedLocks.class);
            return key -> {
                FencedLock lock = locks.tryLock(key, LIMIT).orElseThrow();
                return lock::close;
            };
        }
    },
    LOCK_REGISTRY {
        @Override
        Locks start(DataSource dataSource) {
            JdbcLockRegistry registry = new JdbcLockRegistry(
                    Candidates.lockRepository(dataSource).getBean(DefaultLockRepository.class), LIMIT);
            return key -> {
                Lock lock = registry.obtain(key);
                lock.lockInterruptibly();
                return lock::unlock;
            };
        }
    },
    SHEDLOCK {
        // ShedLock cannot wait for a lock, so this tries again at the interval of JdbcLockRegistry.
        @Override
        Locks start(DataSource dataSource) {
            LockProvider provider = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                    .withJdbcTemplate(new JdbcTemplate(dataSource))
                    .usingDbTime()
                    .build());
            return key -> {
                while (true) {
                    Optional<SimpleLock> lock =
                            provider.lock(new LockConfiguration(Instant.now(), key, LIMIT, Duration.ZERO));
                    if (lock.isPresent()) {
                        return lock.get()::unlock;
                    }
                    Thread.sleep(100);
                }
            };
        }
    };

    /** Longer than any wait or hold in the benchmark. */
    private static final Duration LIMIT = Duration.ofMinutes(5);

    interface Locks {

        /** Waits for a lock, and returns the action that releases it. */
        Runnable lock(String key) throws InterruptedException;
    }

    abstract Locks start(DataSource dataSource);
}
