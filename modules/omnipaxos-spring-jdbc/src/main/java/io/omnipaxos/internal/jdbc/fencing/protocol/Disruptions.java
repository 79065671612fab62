package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.SqlErrors;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes the database failures that a failover, a pause or a former holder causes in a healthy run. */
public final class Disruptions {

    private static final int MAX_CAUSES = 20;

    private Disruptions() {}

    public static boolean isConnectionFailure(@Nullable Throwable failure) {
        return anyCause(
                failure,
                cause -> cause instanceof SQLTransientConnectionException
                        || cause instanceof SQLNonTransientConnectionException
                        || cause instanceof SQLRecoverableException
                        || String.valueOf(cause.getSQLState()).matches("08...|57P..|25P03"));
    }

    /** The database does not say who holds the lock, so any holder may be a former one. */
    public static boolean isLockTimeout(@Nullable Throwable failure) {
        return anyCause(failure, SqlErrors::isLockTimeout);
    }

    private static boolean anyCause(@Nullable Throwable failure, Predicate<SQLException> test) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof SQLException sql && test.test(sql));
    }
}
