package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("component")
class RunRequestTests {

    private final TransactionTemplate transactions =
            new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofSeconds(1));
    private final SimulatedNode node = cluster.node().cron("0 0 2 * * *");

    @BeforeEach
    void elect() {
        cluster.elect(node);
        cluster.pass("1s");
    }

    @Test
    void aRequestInATransactionFollowsItsCommit() {
        transactions.executeWithoutResult(status -> {
            requestRun();
            cluster.pass("1s");
            assertThat(cluster.starts()).isEmpty();
        });
        cluster.pass("1s");

        assertThat(cluster.starts()).hasSize(1);
    }

    @Test
    void aRollbackDiscardsTheRequest() {
        transactions.executeWithoutResult(status -> {
            requestRun();
            status.setRollbackOnly();
        });
        cluster.pass("1s");

        assertThat(cluster.starts()).isEmpty();
    }

    @Test
    void aRequestAfterTheCommitOrWithoutATransactionIsMade() {
        requestRun();
        transactions.executeWithoutResult(
                status -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        requestRun();
                    }
                }));
        cluster.pass("1s");

        assertThat(cluster.starts()).hasSize(1);
    }

    private void requestRun() {
        node.jobs.requestRun(JOB).join();
    }
}
