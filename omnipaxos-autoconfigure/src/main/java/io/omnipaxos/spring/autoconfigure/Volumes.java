package io.omnipaxos.spring.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds out from the mount table of Linux whether a directory is lost with its pod. */
final class PodVolumes {

    private static final int MOUNT_POINT = 4;

    private PodVolumes() {}

    /** Returns null if the directory is on a volume, or if that is unknown. */
    static @Nullable String problem(Path directory) {
        try {
            return problem(directory.toRealPath().toString(), Files.readAllLines(Path.of("/proc/self/mountinfo")));
        } catch (IOException unknown) {
            return null;
        }
    }

    static @Nullable String problem(String directory, List<String> mounts) {
        int longest = 0;
        boolean ephemeral = false;
        for (String mount : mounts) {
            String point =
                    mount.split(" ", -1)[MOUNT_POINT].replace("\\040", " ").replaceFirst("/?$", "/");
            if ((directory + "/").startsWith(point) && point.length() >= longest) {
                longest = point.length();
                ephemeral =
                        point.equals("/") || mount.contains(" - tmpfs ") || mount.contains("kubernetes.io~empty-dir");
            }
        }
        return ephemeral
                ? "The log in " + directory
                        + " is not on a persistent volume: if most pods are replaced at once, data is lost and fencing tokens repeat."
                        + " Mount a volume at /var/lib/omnipaxos, and set omnipaxos.storage.directory=/var/lib/omnipaxos/omnipaxos."
                        + " Replace one pod at a time, and wait until it votes. With fewer than three pods, take a backup first, and restore it"
                : null;
    }
}
