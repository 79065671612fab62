package io.omnipaxos.internal.jobs.shedlock;

import io.omnipaxos.internal.jdbc.Aborts;
import io.omnipaxos.internal.jdbc.LockWaits;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jobs.engine.Schedule;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Reads when a ShedLock provider last granted a lock. No provider reveals its table, clock or time zone, so a probe lock is taken through
 * the provider, looked up and deleted. Thread-safe.
 */
final class ShedLockTable {

    private static final Logger LOGGER = LoggerFactory.getLogger(ShedLockTable.class);

    /** The clock of the database may drift. */
    private static final Duration PROBE_INTERVAL = Duration.ofMinutes(10);

    /** {@code KeepAliveLockProvider} refuses short locks. */
    private static final Duration PROBE_DURATION = Duration.ofMinutes(1);

    private static final int QUERY_TIMEOUT_SECONDS = 10;

    private final LockProvider provider;
    private final DataSource source;

    /** Quoted. */
    private final String table;

    private volatile Calibration calibration = new Calibration(TimeZone.getDefault(), 0, 0);

    /**
     * How the table's times relate to the clock of this node.
     *
     * @param aheadMillis by how much they are ahead, when read in the zone
     */
    private record Calibration(TimeZone zone, long aheadMillis, long atNanos) {}

    /** A lock that was taken between two readings of the clock. */
    private record Probe(String name, long from, long until) {

        static Probe take(LockProvider provider) {
            String name = "omnipaxos-probe-" + UUID.randomUUID();
            long from = System.currentTimeMillis();
            Optional<SimpleLock> lock =
                    provider.lock(new LockConfiguration(ClockProvider.now(), name, PROBE_DURATION, Duration.ZERO));
            long until = System.currentTimeMillis();
            lock.ifPresent(SimpleLock::unlock);
            return new Probe(name, from, until);
        }

        /** A column may round to whole seconds. */
        long distanceTo(long stored) {
            long distance = stored - Math.max(from, Math.min(stored, until));
            return stored % 1000 == 0 && Math.abs(distance) < 1000 ? 0 : distance;
        }
    }

    @FunctionalInterface
    private interface Work<T> {

        T on(Connection connection) throws SQLException;
    }

    private ShedLockTable(LockProvider provider, DataSource source, String table) {
        this.provider = provider;
        this.source = source;
        this.table = table;
    }

    /** Returns null unless the provider writes to a table with ShedLock's column names in one of the data sources. */
    static @Nullable ShedLockTable find(LockProvider provider, Collection<DataSource> sources) {
        Supplier<Probe> probe = SingletonSupplier.of(() -> Probe.take(provider));
        for (DataSource source : sources) {
            for (String name : candidates(source)) {
                ShedLockTable table = new ShedLockTable(provider, source, name);
                try {
                    if (table.calibrate(probe.get())) {
                        return table;
                    }
                } catch (SQLException other) {
                    LOGGER.debug("Could not look for ShedLock's locks in {}", name, other);
                } catch (RuntimeException refused) {
                    // A provider may derive the table from the name of the lock.
                    LOGGER.debug("The lock provider has refused the probe", refused);
                    return null;
                }
            }
        }
        return null;
    }

    private static List<String> candidates(DataSource source) {
        try {
            return transaction(source, ShedLockTable::candidates);
        } catch (SQLException unavailable) {
            LOGGER.debug("Could not look for the table of ShedLock", unavailable);
            return List.of();
        }
    }

    /** Those of the current schema come first, because a database may have one for each tenant. */
    private static List<String> candidates(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String quote = database.getIdentifierQuoteString().strip();
        String current = Objects.requireNonNullElse(
                database.supportsSchemasInDataManipulation() ? connection.getSchema() : connection.getCatalog(), "");
        List<String> tables = new ArrayList<>();
        String column = database.storesUpperCaseIdentifiers() ? "LOCK_UNTIL" : "lock_until";
        try (ResultSet columns = database.getColumns(null, null, "%", column)) {
            while (columns.next()) {
                String owner = columns.getString("TABLE_SCHEM");
                if (owner == null) {
                    owner = columns.getString("TABLE_CAT");
                }
                tables.add(
                        current.equals(owner) ? 0 : tables.size(),
                        Stream.of(owner, columns.getString("TABLE_NAME"))
                                .filter(Objects::nonNull)
                                .map(name -> quote + name.replace(quote, quote + quote) + quote)
                                .collect(Collectors.joining(".")));
            }
        }
        return tables;
    }

    /** Providers store UTC or the JVM's local time. Any other zone counts as a difference between the clocks. */
    private boolean calibrate(Probe probe) throws SQLException {
        Calibration best = null;
        for (TimeZone zone : List.of(TimeZone.getTimeZone("UTC"), TimeZone.getDefault())) {
            OptionalLong stored = read("locked_at", probe.name(), zone);
            if (stored.isEmpty()) {
                return false;
            }
            long ahead = probe.distanceTo(stored.getAsLong());
            if (best == null || Math.abs(ahead) < Math.abs(best.aheadMillis())) {
                best = new Calibration(zone, ahead, System.nanoTime());
            }
        }
        calibration = Objects.requireNonNull(best);
        delete(probe);
        return true;
    }

    private void delete(Probe probe) {
        try {
            transaction(source, connection -> {
                try (PreparedStatement delete = prepare(connection, "DELETE FROM " + table, probe.name())) {
                    return delete.executeUpdate();
                }
            });
        } catch (SQLException refused) {
            // Further probes would fill the table.
            calibration = new Calibration(
                    calibration.zone(), calibration.aheadMillis(), System.nanoTime() + Long.MAX_VALUE / 2);
            LOGGER.info("The row {} stays in {}, and may be deleted: {}", probe.name(), table, refused.getMessage());
        }
    }

    /** Returns when a lock was last taken by the clock of this node, or {@link Schedule#LONG_AGO}. */
    long takenAt(String lock) throws SQLException {
        return toOwnClock(stamp(lock));
    }

    /** As {@link #takenAt}, by the clock of the table. Stays the same until the lock is taken again. */
    long stamp(String lock) throws SQLException {
        return read("locked_at", lock, calibration.zone()).orElse(Schedule.LONG_AGO);
    }

    /** As {@link #takenAt}, for the end of the lock. */
    long heldUntil(String lock) throws SQLException {
        return toOwnClock(read("lock_until", lock, calibration.zone()).orElse(Schedule.LONG_AGO));
    }

    long toOwnClock(long stored) throws SQLException {
        if (System.nanoTime() - calibration.atNanos() > PROBE_INTERVAL.toNanos()) {
            boolean _ = calibrate(Probe.take(provider));
        }
        return stored == Schedule.LONG_AGO ? stored : stored - calibration.aheadMillis();
    }

    @SuppressWarnings("JavaUtilDate")
    private OptionalLong read(String column, String lock, TimeZone zone) throws SQLException {
        return transaction(source, connection -> {
            try (PreparedStatement query = prepare(connection, "SELECT " + column + " FROM " + table, lock);
                    ResultSet row = query.executeQuery()) {
                Timestamp stored = row.next() ? row.getTimestamp(1, new GregorianCalendar(zone)) : null;
                return stored == null ? OptionalLong.empty() : OptionalLong.of(stored.getTime());
            }
        });
    }

    private static PreparedStatement prepare(Connection connection, String statement, String lock) throws SQLException {
        PreparedStatement prepared = connection.prepareStatement(statement + " WHERE name = ?");
        prepared.setQueryTimeout(Aborts.timesOutByNumber(connection) ? 0 : QUERY_TIMEOUT_SECONDS);
        prepared.setString(1, lock);
        return prepared;
    }

    /** Uses the same kind of connection as ShedLock: one that belongs to no transaction of the application. */
    private static <T> T transaction(DataSource source, Work<T> work) throws SQLException {
        try (Connection connection = source.getConnection();
                NetworkTimeout _ = Aborts.timesOutByNumber(connection)
                        ? NetworkTimeout.limit(connection, QUERY_TIMEOUT_SECONDS + 2)
                        : null;
                LockWaits _ = Aborts.timesOutByNumber(connection)
                        ? LockWaits.limit(connection, QUERY_TIMEOUT_SECONDS)
                        : null) {
            T result = work.on(connection);
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return result;
        }
    }
}
