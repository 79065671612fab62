package io.omnipaxos.faults.application;

import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.leadership.Leadership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** ShedLock's JDBC provider, with the clock of the database. */
@Configuration(proxyBeanMethods = false)
@EnableSchedulerLock(defaultLockAtMostFor = ShedLockSetup.LOCK_AT_MOST, defaultLockAtLeastFor = "2s", order = 0)
public class ShedLockSetup {

    /** Longer than a run with the longest pause or outage, as ShedLock requires. */
    public static final String LOCK_AT_MOST = "PT15S";

    private static final Duration FOLLOWER_DELAY = Duration.ofMillis(400);

    /** Followers ask later, so that ShedLock's runs are on the leader too, and meet the same faults. */
    @Bean
    LockProvider lockProvider(Ledger ledger, Leadership leadership) {
        LockProvider provider = provider(ledger.jdbc());
        return configuration -> {
            if (!leadership.isLeader()) {
                LockSupport.parkNanos(FOLLOWER_DELAY.toNanos());
            }
            return provider.lock(configuration);
        };
    }

    /** Returns a provider that takes no lock during {@link Condition#SHEDLOCK_STANDBY}. */
    public static LockProvider providerWithStandby(JdbcTemplate jdbc) {
        LockProvider provider = provider(jdbc);
        return lock -> Condition.SHEDLOCK_STANDBY.isActive(Path.of("")) ? Optional.empty() : provider.lock(lock);
    }

    private static LockProvider provider(JdbcTemplate jdbc) {
        return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(jdbc)
                .usingDbTime()
                .build());
    }
}
