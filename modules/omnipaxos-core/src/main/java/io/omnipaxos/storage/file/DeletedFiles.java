package io.omnipaxos.storage.file;

import io.omnipaxos.internal.support.concurrent.Daemons;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of deleted files on a thread of its own.
 *
 * <p>On a file system that tells its disk of free space, as those of many clouds are mounted, that takes up to a quarter
 * of a second for a segment, in which the node's loop would stand still. A file without a name keeps its space as long
 * as somebody has it open.
 */
final class DeletedFiles {

    private static final ThreadFactory THREADS = work -> Daemons.thread("omnipaxos-deleted-files", work);

    private static final Logger log = LoggerFactory.getLogger(DeletedFiles.class);

    /** Each is open until then. */
    private static final int MOST_WAITING = 16;

    private final ThreadPoolExecutor thread =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), THREADS);

    /** Takes the name away at once. */
    void delete(Path file) throws IOException {
        if (thread.getQueue().size() >= MOST_WAITING) {
            awaitSpace();
        }
        FileChannel content;
        try {
            content = FileChannel.open(file, StandardOpenOption.READ);
        } catch (IOException missingOrNotReadable) {
            Files.deleteIfExists(file);
            return;
        }
        try {
            Files.deleteIfExists(file);
        } finally {
            free(content);
        }
    }

    private void free(FileChannel content) {
        Runnable work = () -> close(content);
        try {
            thread.execute(work);
        } catch (OutOfMemoryError noThread) {
            if (thread.remove(work)) {
                work.run();
            }
        }
    }

    /** The file is deleted whatever becomes of this. */
    private static void close(FileChannel content) {
        try {
            content.close();
        } catch (IOException e) {
            log.warn("a deleted file could not be closed", e);
        }
    }

    /** Waits until everything that was deleted before is free. */
    void awaitSpace() {
        CompletableFuture.runAsync(() -> {}, thread).join();
    }
}
