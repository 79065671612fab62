package io.omnipaxos.faults.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.StaleTokenException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.transaction.CannotCreateTransactionException;

class DropTests {

    private static final SQLException DISCONNECTED = new SQLException("I/O error", "08006");

    @Test
    void refusalIsFoundAmongTheCauses() {
        assertThat(Drop.of(new CannotCreateTransactionException("begin", new StaleTokenException("job", 1, 2))))
                .isEqualTo(Drop.REFUSED);
    }

    @Test
    void connectionIsLostOnlyAfterTheTransactionHasBegun() {
        assertThat(Drop.of(new DataAccessResourceFailureException("insert", DISCONNECTED)))
                .isEqualTo(Drop.DISCONNECTED);
        assertThat(Drop.of(new CannotCreateTransactionException("begin", DISCONNECTED)))
                .isEqualTo(Drop.OTHER);
    }
}
