package io.omnipaxos.internal.protocol.directory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The version of this library. It comes from a resource, because repackaging may replace the jar's manifest. */
public final class LibraryVersion {

    private static final String UNKNOWN = "unknown";

    public static final String VALUE = read();

    private LibraryVersion() {}

    private static String read() {
        try (InputStream resource = LibraryVersion.class.getResourceAsStream("version.txt")) {
            return resource == null ? UNKNOWN : new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            return UNKNOWN;
        }
    }
}
