package io.omnipaxos.internal.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the sessions of MariaDB or MySQL that hold a named lock as their tag. Failures are ignored, because safety does not depend on it. */
public final class TaggedSessions {

    private static final Logger LOGGER = LoggerFactory.getLogger(TaggedSessions.class);

    private TaggedSessions() {}

    /** Returns what precedes the connection's id in the tag of a transaction that verifies a mark or a ticket. */
    public static String prefix(long incarnation) {
        return "omnipaxos:" + Long.toHexString(incarnation) + ":";
    }

    /** Ends the sessions whose tags have this prefix, and returns whether there were any. */
    public static boolean endAll(Connection connection, String prefix) {
        List<String> tags = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT id FROM information_schema.processlist WHERE IS_USED_LOCK(CONCAT(?, id)) = id")) {
            query.setString(1, prefix);
            try (ResultSet sessions = query.executeQuery()) {
                while (sessions.next()) {
                    tags.add(prefix + sessions.getLong(1));
                }
            }
        } catch (SQLException failure) {
            LOGGER.debug("Could not list the sessions of a former holder", failure);
        }
        return tags.stream().filter(tag -> end(connection, tag)).count() > 0;
    }

    /** The server resolves the tag within the statement, which therefore misses a session that has moved on. */
    public static boolean end(Connection connection, String tag) {
        try (PreparedStatement kill = connection.prepareStatement("KILL IS_USED_LOCK('" + tag + "')")) {
            kill.executeUpdate();
            return true;
        } catch (SQLException failure) {
            LOGGER.debug("Could not end the session with the lock {}", tag, failure);
            return false;
        }
    }
}
