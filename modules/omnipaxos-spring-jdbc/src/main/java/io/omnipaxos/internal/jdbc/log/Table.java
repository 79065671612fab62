package io.omnipaxos.internal.jdbc.log;

import java.util.List;
import java.util.Locale;

/** The tables of format 1, in the order of the scripts. */
enum Table {
    CLUSTER("cluster_id"),
    LOG("cluster_id, log_position"),
    SESSION("cluster_id, session_id"),
    SNAPSHOT("cluster_id, snapshot_position, snapshot_id, part_number"),

    /** Optional, and in a script of its own, because migration tools reject a script that has changed. */
    TICKET("cluster_id, lock_key, place"),

    /** The lock slots of earlier releases. It is only read, and never created. */
    LOCK("cluster_id, slot_number");

    static final List<Table> REQUIRED = List.of(CLUSTER, LOG, SESSION, SNAPSHOT);

    /** The columns of the primary key, as they are written in a statement. */
    final String key;

    Table(String key) {
        this.key = key;
    }

    List<String> keyColumns() {
        return List.of(key.split(", "));
    }

    /** Returns the name without its prefix. */
    String suffix() {
        return name().toLowerCase(Locale.ROOT);
    }
}
