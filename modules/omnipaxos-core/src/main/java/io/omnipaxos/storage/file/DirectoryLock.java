package io.omnipaxos.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * A lock on a file that keeps everybody else out of its directory, in this process and in others.
 *
 * <p>On Linux and macOS a process gives back all its locks on a file as soon as it closes any channel to it. So a file that
 * this process has locked must not even be opened again. Several applications in one process may each have their own copy of
 * this class: what they share are the system properties.
 */
final class DirectoryLock implements Closeable {

    private static final String HELD = "io.omnipaxos.locked.";

    private final String name;
    private final FileChannel channel;

    private DirectoryLock(String name, FileChannel channel) {
        this.name = name;
        this.channel = channel;
    }

    /** Null if somebody has it. */
    static @Nullable DirectoryLock on(Path file) throws IOException {
        // One at a time, as making the file closes a channel to it as well.
        synchronized (System.getProperties()) {
            return take(file);
        }
    }

    private static @Nullable DirectoryLock take(Path file) throws IOException {
        try {
            Files.createFile(file);
        } catch (FileAlreadyExistsException asMostly) {
            // Perhaps locked, so it is only looked at.
        }
        String name = nameOf(file);
        if (System.getProperties().putIfAbsent(name, "true") != null) {
            return null;
        }
        DirectoryLock taken = null;
        try {
            taken = lock(name, file);
            return taken;
        } finally {
            if (taken == null) {
                System.getProperties().remove(name);
            }
        }
    }

    private static @Nullable DirectoryLock lock(String name, Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = channel.tryLock() != null;
        } catch (OverlappingFileLockException heldByOthersInThisProcess) {
            // The answer is the same as for another process: somebody has it.
            locked = false;
        } finally {
            if (!locked) {
                channel.close();
            }
        }
        return locked ? new DirectoryLock(name, channel) : null;
    }

    /** The same for all paths that lead to the file. It is of no other one while this one is open, also if it is deleted. */
    private static String nameOf(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return HELD + (key == null ? file.toRealPath() : key);
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            System.getProperties().remove(name);
        }
    }
}
