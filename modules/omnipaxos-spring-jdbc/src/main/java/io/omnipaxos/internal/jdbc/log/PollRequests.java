package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.log.database.DatabaseException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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

    private static final Logger LOG = LoggerFactory.getLogger(PollRequests.class);

    /** A name has at most 63 bytes. Two clusters with the same hash only cause each other a poll. */
    static String channelOf(String tablePrefix, String cluster) {
        return "omnipaxos_" + Integer.toHexString(Objects.hash(tablePrefix, cluster));
    }

    /** Never fails. A refusal, as for a missing permission, is caught within the statement so that it does not cost the connection. */
    static void send(ReservedConnection connection, String channel) {
        try {
            boolean _ = connection.run("SELECT pg_notify(?, '')", new Object[] {channel}, notify -> {
                try {
                    return notify.execute();
                } catch (SQLException refused) {
                    LOG.debug("The database refused to notify the other replicas", refused);
                    return false;
                }
            });
        } catch (DatabaseException failure) {
            LOG.debug("Could not notify the other replicas", failure);
        }
    }

    /** Receives the requests on one connection. Used by one thread at a time, between two statements. */
    final class Subscription {

        private final Connection connection;
        private final Object driver;
        private final Method getNotifications;
        private final Method getName;

        Subscription(Connection connection) throws SQLException {
            Class<?> type = Objects.requireNonNull(Pools.load(Pools.PG_CONNECTION));
            this.connection = connection;
            this.driver = connection.unwrap(type);
            this.getNotifications = ClassUtils.getMethod(type, "getNotifications", int.class);
            this.getName = ClassUtils.getMethod(getNotifications.getReturnType().getComponentType(), "getName");
            Queries.execute(connection, "LISTEN " + channel);
        }

        /** @param isIdle whether to wait for the socket for a millisecond. Under TLS, only that or a statement reveals new data */
        void receive(boolean isIdle) {
            Object received = ReflectionUtils.invokeMethod(getNotifications, driver, isIdle ? 1 : -1);
            for (Object notification : ObjectUtils.toObjectArray(received)) {
                // The application may have subscribed the connection to its own channels.
                if (channel.equals(ReflectionUtils.invokeMethod(getName, notification))) {
                    receiver.run();
                }
            }
        }

        /** The pool's next user of the connection gets no notifications. */
        void close() throws SQLException {
            Queries.execute(connection, "UNLISTEN " + channel);
            receive(false);
        }
    }
}
