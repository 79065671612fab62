package io.omnipaxos.spring.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds out from the mount table of Linux whether a directory is lost with its container. */
final class Volumes {

    private static final int MOUNT_POINT = 4;

    /** The last two are where containerd, Docker and Podman keep a volume without a name, such as one that only the image declares. */
    private static final Pattern EPHEMERAL = Pattern.compile(
            " - (tmpfs|overlay|fuse.fuse-overlayfs) |kubernetes.io~empty-dir|io.containerd.grpc.v1.cri/containers/"
                    + "|/volumes/[0-9a-f]{64}/_data");

    private Volumes() {}

    /** Returns false if the directory, which need not exist, is on a volume, or if that is unknown. */
    static boolean isEphemeral(Path directory, boolean losesRoot) {
        Path existing = directory;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            return isEphemeral(
                    existing.toRealPath().toString(), Files.readAllLines(Path.of("/proc/self/mountinfo")), losesRoot);
        } catch (IOException unknown) {
            return false;
        }
    }

    static boolean isEphemeral(String directory, List<String> mounts, boolean losesRoot) {
        int longest = 0;
        boolean ephemeral = false;
        for (String mount : mounts) {
            String point =
                    mount.split(" ", -1)[MOUNT_POINT].replace("\\040", " ").replaceFirst("/?$", "/");
            if ((directory + "/").startsWith(point) && point.length() >= longest) {
                longest = point.length();
                ephemeral = (losesRoot && point.equals("/"))
                        || EPHEMERAL.matcher(mount).find();
            }
        }
        return ephemeral;
    }
}
