package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.Pools;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The PostgreSQL channel on which a replica asks the others to poll, so that a handover does not wait for their next poll. Safety does
 * not depend on it. Listening sends no statements, and needs a connection with a server process of its own.
 *
 * @param channel goes into SQL as it is
 * @param receiver must not block
 */
record PollRequests(String channel, Runnable receiver) {

    /** The driver cannot wait for a notification while its connection runs statements, so a listener looks at this interval. */
    static final Duration INTERVAL = Duration.ofMillis(20);

    static final String SEND = "SELECT pg_notify(?, '')";

    /** A name has at most 63 bytes. Two clusters with the same hash only cause each other a poll. */
    static String channelOf(String tablePrefix, String cluster) {
        return "omnipaxos_" + Integer.toHexString(Objects.hash(tablePrefix, cluster));
    }

    /** Receives the requests on one connection. Used by one thread at a time, between two statements. */
    final class Subscription {

        private final Connection connection;
        private final Object driver;
        private final Method getNotifications;

        Subscription(Connection connection) throws SQLException {
            Class<?> type = Objects.requireNonNull(Pools.load(Pools.PG_CONNECTION));
            this.connection = connection;
            this.driver = connection.unwrap(type);
            this.getNotifications = ClassUtils.getMethod(type, "getNotifications", int.class);
            Queries.execute(connection, "LISTEN " + channel);
        }

        /** @param isIdle whether to wait for the socket for a millisecond. Under TLS, only that or a statement reveals new data */
        void receive(boolean isIdle) {
            Object received = ReflectionUtils.invokeMethod(getNotifications, driver, isIdle ? 1 : -1);
            if (!ObjectUtils.isEmpty(received)) {
                receiver.run();
            }
        }

        /** The pool's next user of the connection gets no notifications. */
        void close() throws SQLException {
            Queries.execute(connection, "UNLISTEN " + channel);
            receive(false);
        }
    }
}
