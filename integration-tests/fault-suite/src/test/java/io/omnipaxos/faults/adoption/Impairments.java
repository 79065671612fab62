package io.omnipaxos.faults.adoption;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.faults.node.Condition;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Acts as other work of the application, which takes all connections or all scheduler threads. */
final class Impairments {

    private final HikariDataSource pool;
    private final List<ThreadPoolTaskScheduler> schedulers;
    private final List<Connection> borrowed = new ArrayList<>();
    private CompletableFuture<Void> otherWork = CompletableFuture.completedFuture(null);

    Impairments(HikariDataSource pool, List<ThreadPoolTaskScheduler> schedulers) {
        this.pool = pool;
        this.schedulers = schedulers;
    }

    static boolean has(Condition condition) {
        return condition.isActive(Path.of(""));
    }

    @Scheduled(fixedDelay = 50, scheduler = "impairmentScheduler")
    void occupyConnections() throws SQLException {
        if (has(Condition.EXHAUSTED_POOL)) {
            while (pool.getHikariPoolMXBean().getIdleConnections() > 0) {
                borrowed.add(pool.getConnection());
            }
        } else {
            borrowed.forEach(JdbcUtils::closeConnection);
            borrowed.clear();
        }
    }

    @Scheduled(fixedDelay = 50, scheduler = "impairmentScheduler")
    void occupyThreads() {
        if (!has(Condition.BUSY_SCHEDULER)) {
            otherWork.complete(null);
        } else if (otherWork.isDone()) {
            otherWork = new CompletableFuture<>();
            for (ThreadPoolTaskScheduler scheduler : schedulers) {
                for (int i = 0; i < scheduler.getScheduledThreadPoolExecutor().getCorePoolSize(); i++) {
                    scheduler.execute(otherWork::join);
                }
            }
        }
    }
}
