package io.omnipaxos.faults.application;

import io.omnipaxos.spring.StaleTokenException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.transaction.CannotCreateTransactionException;

/** Why a loop has caught the failure of an item, and continued without it. */
public enum Drop {
    /** Fencing refused the transaction. */
    REFUSED,
    /** The transaction had begun, and lost its connection. */
    DISCONNECTED,
    /** For example, the item is invalid, or the pool had no connection. */
    OTHER;

    static Drop of(RuntimeException failure) {
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .toList();
        if (causes.stream().anyMatch(StaleTokenException.class::isInstance)) {
            return REFUSED;
        }
        boolean hadBegun = !(failure instanceof CannotCreateTransactionException);
        return hadBegun && causes.stream().anyMatch(Drop::isDisconnection) ? DISCONNECTED : OTHER;
    }

    /** Class 08 is the standard's connection exception. PostgreSQL reports a terminated session as 57P. */
    private static boolean isDisconnection(Throwable cause) {
        return cause instanceof SQLException sql
                && String.valueOf(sql.getSQLState()).matches("08.*|57P.*");
    }
}
