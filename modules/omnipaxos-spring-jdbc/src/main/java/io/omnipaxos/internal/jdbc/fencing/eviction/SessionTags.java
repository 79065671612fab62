package io.omnipaxos.internal.jdbc.fencing.eviction;

import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.TaggedSessions;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.spring.transaction.OwnCallback;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Shows other connections to MariaDB or MySQL which marks a transaction verifies, so that they can end it. These servers have no
 * timeout for a single transaction, and show the owner of a row lock only to privileged users.
 *
 * <p>A tag is a named lock, {@code omnipaxos:<incarnation>:<connection id>}, that the session holds until the transaction has
 * completed. Failures are ignored, because safety does not depend on tags.
 */
public final class SessionTags implements TransactionSynchronization, OwnCallback {

    private static final Logger LOGGER = LoggerFactory.getLogger(SessionTags.class);

    /** The errors with which Galera refuses named locks. */
    private static final Set<Integer> NOT_SUPPORTED = Set.of(1105, 1235);

    private final AtomicBoolean isEnabled;
    private final Set<Mark> marks = new HashSet<>();
    private final List<String> names = new CopyOnWriteArrayList<>();
    private @Nullable JdbcRows rows;
    private @Nullable Connection physical;

    /** @param isEnabled shared by the transactions of one manager */
    public SessionTags(AtomicBoolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    private static String prefix(Mark mark) {
        return TaggedSessions.prefix(mark.incarnation());
    }

    /** Takes the tags that the transaction does not have yet. */
    public void add(JdbcRows own, List<Mark> all) {
        if (own.dialect() != SqlDialect.MYSQL
                || !isEnabled.get()
                || all.size() == marks.size()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        List<Mark> added = all.stream().filter(mark -> !marks.contains(mark)).toList();
        List<String> prefixes = added.stream().map(SessionTags::prefix).toList();
        try {
            physical = Pools.physical(own.connection());
            rows = own;
            TransactionSynchronizationManager.registerSynchronization(this);
            long session = own.query(
                            "SELECT CONNECTION_ID()" + ", GET_LOCK(CONCAT(?, CONNECTION_ID()), 0)".repeat(added.size()),
                            row -> row.getLong(1),
                            prefixes.toArray())
                    .getFirst();
            marks.addAll(added);
            prefixes.forEach(prefix -> names.add(prefix + session));
        } catch (SQLException failure) {
            if (NOT_SUPPORTED.contains(failure.getErrorCode())) {
                isEnabled.set(false);
            }
            LOGGER.debug("Could not tag the session of a fenced transaction", failure);
        }
    }

    /** Precedes the application's callbacks, which may take long. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
        BestEffort.run("release the tags of a session", () -> release(true));
    }

    @Override
    public void afterCompletion(int status) {
        BestEffort.run("release the tags of a session", () -> release(status == STATUS_COMMITTED));
    }

    private void release(boolean committed) throws SQLException {
        if (rows == null || physical == null || names.isEmpty()) {
            return;
        }
        Object[] held = names.toArray();
        names.clear();
        marks.clear();
        JdbcRows own = rows;
        if (own.connection().isClosed()) {
            // If a JPA provider returns its connection with each commit, tags would reach the next users.
            if (committed && !physical.isClosed()) {
                isEnabled.set(false);
            }
            own = new JdbcRows(physical, own.dialect(), own.table(), own.timeoutSeconds());
        }
        // As a query, because MySQL's driver refuses other statements on a read-only connection.
        own.query(
                "SELECT " + String.join(", ", Collections.nCopies(held.length, "RELEASE_LOCK(?)")), row -> true, held);
    }

    /** Returns the name of a tag that the session holds, or null. Any thread may ask. */
    public @Nullable String anyName() {
        return names.stream().findFirst().orElse(null);
    }

    /** Ends the session with a tag, and returns whether there was one. */
    public static boolean endSession(JdbcRows rows, String name) throws SQLException {
        try (NetworkTimeout _ = rows.bound()) {
            return rows.query("SELECT IS_USED_LOCK(?)", row -> row.getLong(1), name)
                                    .getFirst()
                            != 0
                    && TaggedSessions.end(rows.connection(), name);
        }
    }

    /** Ends the sessions whose transactions verify a mark, and returns whether there were any. */
    static boolean endSessions(JdbcRows rows, Mark mark) {
        try (NetworkTimeout _ = rows.bound()) {
            return TaggedSessions.endAll(rows.connection(), prefix(mark));
        } catch (SQLException failure) {
            LOGGER.debug("Could not end the sessions of a former holder", failure);
            return false;
        }
    }
}
