package io.omnipaxos.faults.node;

import java.nio.file.Files;
import java.nio.file.Path;

/** A fault inside a node process. It is active while a file with its name exists in the node's directory. */
public enum Condition {
    SLOW_DISK,
    STALLED_DISK,
    FORCED_RELEASE,
    /** A node with outbox relays resigns once. */
    RESIGNATION,
    /** A node with outbox relays or the shop does not ask for ShedLock's lock. */
    SHEDLOCK_STANDBY,
    /** The locked methods of the ShedLock application throw an exception. */
    FAILING_METHODS,
    /** The ShedLock application asks late for the locks of its cron jobs. */
    SLOW_LOCKING,
    /** Other work occupies all scheduler threads of the ShedLock application. */
    BUSY_SCHEDULER,
    /** The leader makes the nodes in the file the members. Each line has the form {@code pid=url}. */
    RECONFIGURATION,
    /** A node appends no more commands, and confirms that once all are answered. */
    END_OF_APPENDS,
    /** A node records all commands that it has applied. */
    COMMAND_REPORT,
    EXHAUSTED_POOL,
    /** Moves the connections of {@link #EXHAUSTED_POOL} to another schema, and returns them to the pool. */
    TENANT_SCHEMA;

    public Path file(Path directory) {
        return directory.resolve(name());
    }

    public boolean isActive(Path directory) {
        return Files.exists(file(directory));
    }
}
