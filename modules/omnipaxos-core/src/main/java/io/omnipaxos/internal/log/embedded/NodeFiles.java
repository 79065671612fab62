package io.omnipaxos.internal.log.embedded;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Locates the files of a node before its storage is opened. */
public final class NodeFiles {

    private NodeFiles() {}

    /** Returns the directory of a node that has no configured one. */
    public static Path defaultDirectory(String clusterId, long pid) {
        return Path.of("omnipaxos", clusterId, String.valueOf(pid));
    }

    /** Returns whether a node has written its log to a directory. */
    public static boolean hasLog(@Nullable Path directory) {
        if (directory == null || !Files.isDirectory(directory)) {
            return false;
        }
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(directory, "*.segment")) {
            return segments.iterator().hasNext();
        } catch (IOException unreadable) {
            return false;
        }
    }
}
