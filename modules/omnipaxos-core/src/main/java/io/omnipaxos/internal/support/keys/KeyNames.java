package io.omnipaxos.internal.support.keys;

import org.jspecify.annotations.Nullable;

/**
 * Composes the names of a keyed job. The record of a key is {@code JOB/KEY}, and that of the job itself is {@code JOB}. Each
 * record has an internal leadership, which is its name with a prefix. A job's name has no slash; a key may have any text.
 */
public final class KeyNames {

    /** Stored in the log. */
    public static final String PREFIX = "omnipaxos.job:";

    private static final char SEPARATOR = '/';

    private KeyNames() {}

    /** Returns the name of a key's record. */
    public static String jobName(String job, String key) {
        return job + SEPARATOR + key;
    }

    /** Returns the internal name of a key. */
    public static String leadership(String job, String key) {
        return PREFIX + job + SEPARATOR + key;
    }

    /** Returns the internal name of a record, which is that of a keyed job or of a key. */
    public static String leadership(String recordName) {
        return PREFIX + recordName;
    }

    public static boolean isInternal(String name) {
        return name.startsWith(PREFIX);
    }

    /** Returns the record that an internal name belongs to. */
    public static String recordOf(String internalName) {
        return internalName.substring(PREFIX.length());
    }

    /** Returns whether a record belongs to a key. */
    public static boolean isKey(String recordName) {
        return recordName.indexOf(SEPARATOR) >= 0;
    }

    /** Returns the keyed job of a key's record, and any other record's own name. */
    public static String jobOf(String recordName) {
        int separator = recordName.indexOf(SEPARATOR);
        return separator < 0 ? recordName : recordName.substring(0, separator);
    }

    /** Returns the key of a record, or null if it belongs to none. */
    public static @Nullable String keyOf(String recordName) {
        int separator = recordName.indexOf(SEPARATOR);
        return separator < 0 ? null : recordName.substring(separator + 1);
    }

    /** Returns the name under which placement settings list a leadership: its job if it is internal, and otherwise itself. */
    public static String placementOf(String name) {
        return isInternal(name) ? jobOf(recordOf(name)) : name;
    }
}
