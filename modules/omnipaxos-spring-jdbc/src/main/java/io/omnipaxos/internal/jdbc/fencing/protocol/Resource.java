package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.StoredText;
import java.util.HexFormat;
import java.util.Locale;

/**
 * What a row of the fencing table stands for. Part of format 1.
 *
 * @param id the key of the row: a hash, so that neither the length of a name nor the collation of a column matters
 */
public record Resource(String id, String clusterId, Kind kind, String name) {

    private static final int MAX_STORED_NAME = 255;

    public enum Kind {
        LEADER,
        NAME,
        LOCK,
        JOB,
        /** The application that has the default cluster id. */
        OWNER;

        String stored() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static Resource of(String clusterId, Kind kind, String name) {
        byte[] hash = StoredText.hash(clusterId + ":" + kind.stored() + ":" + name);
        return new Resource(HexFormat.of().formatHex(hash), clusterId, kind, name);
    }

    /** All applications get the same key. */
    public static Resource ofOwner(String clusterId, String application) {
        return new Resource(of(clusterId, Kind.OWNER, "").id(), clusterId, Kind.OWNER, application);
    }

    /** Returns the name for operators, in a form that every character set can store. */
    public String storedName() {
        StringBuilder text = new StringBuilder();
        name.chars()
                .limit(MAX_STORED_NAME)
                .forEach(unit -> text.append(
                        unit >= ' ' && unit <= '~' ? String.valueOf((char) unit) : "\\u%04x".formatted(unit)));
        return text.substring(0, Math.min(text.length(), MAX_STORED_NAME));
    }

    @Override
    public String toString() {
        return kind == Kind.LEADER ? kind.stored() : kind.stored() + " " + name;
    }
}
