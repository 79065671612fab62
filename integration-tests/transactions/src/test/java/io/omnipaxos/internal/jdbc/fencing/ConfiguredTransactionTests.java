package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderOnly;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** {@code AnnotationFormsIT} has the other forms of the annotation. */
class ConfiguredTransactionTests {

    @Test
    void fencedMethodTakesItsTimeoutFromAProperty() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=60");

        Applications.on(database, new FakeLeadership().lead(5))
                .withBean(Importer.class)
                .withPropertyValues("importer.timeout=700")
                .run(context -> assertThat(context.getBean(Importer.class).hasTimeout(database))
                        .isTrue());
    }

    static class Importer {

        @LeaderOnly(fenced = true)
        @Transactional(timeoutString = "${importer.timeout}")
        public boolean hasTimeout(DataSource database) {
            return ((ResourceHolderSupport) TransactionSynchronizationManager.getResource(database)).hasTimeout();
        }
    }
}
