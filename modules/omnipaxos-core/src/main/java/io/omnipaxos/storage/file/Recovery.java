package io.omnipaxos.storage.file;

import io.omnipaxos.effect.DurableState;
import io.omnipaxos.internal.log.file.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the segments of a directory writable again after a crash. It reads them, rejects damage, truncates an unfinished write, and
 * syncs what remains. It does not delete obsolete segments, and file names are durable only once the caller has synced the directory.
 */
final class Recovery {

    private static final Logger log = LoggerFactory.getLogger(Recovery.class);

    private final FileStorageSettings settings;
    private final SegmentDirectory segments;

    Recovery(FileStorageSettings settings, SegmentDirectory segments) {
        this.settings = settings;
        this.segments = segments;
    }

    /**
     * The recovered state, and the place of the next write.
     *
     * @param headers those of all segments in ascending order; the log continues in the last one
     * @param position the offset of the next record in the last segment
     */
    record Recovered(
            DurableState state, SparseIndex index, List<SegmentHeader> headers, long position, long nextSequence) {

        SegmentHeader current() {
            return headers.getLast();
        }

        FileOwner owner() {
            return current().owner();
        }
    }

    Recovered run() throws IOException {
        List<Long> numbers = segments.numbers();
        if (numbers.isEmpty()) {
            return begin();
        }
        List<Long> connected = numbers.subList(beginningOfLastRun(numbers), numbers.size());
        List<SegmentHeader> headers = new ArrayList<>();
        Replay replay = null;
        for (long number : connected) {
            boolean newest = number == connected.getLast();
            try (OpenFile file = segments.open(number)) {
                Path path = segments.pathOf(number);
                SegmentHeader header = readHeader(file, number, headers, replay);
                replay = replay == null ? new Replay(header) : replay;
                ReadWindow window = replay.read(header, file, path);
                headers.add(header);
                if (newest) {
                    settle(replay, file, window, path);
                } else if (!replay.sealed()) {
                    throw Damage.at(
                            path, replay.position(), "there is no complete record here, but a later segment exists");
                }
            }
        }
        if (replay == null) {
            throw new IllegalStateException("no segment was read of " + numbers);
        }
        long position = replay.sealed() ? goOn(headers, replay) : replay.position();
        checkBeginning(headers.getFirst(), replay.state());
        return new Recovered(replay.state(), replay.index(), headers, position, replay.nextSequence());
    }

    /**
     * Returns the position after the last gap in the segment numbers. Segments are deleted oldest first, but a power failure can undo an
     * earlier deletion and keep a later one. {@link #checkBeginning} verifies that nothing before the gap is needed.
     */
    private static int beginningOfLastRun(List<Long> numbers) {
        int beginning = numbers.size() - 1;
        while (beginning > 0 && numbers.get(beginning - 1) == numbers.get(beginning) - 1) {
            beginning--;
        }
        return beginning;
    }

    private Recovered begin() throws IOException {
        List<String> snapshots =
                segments.names().stream().filter(SnapshotDirectory::isSnapshot).toList();
        if (!snapshots.isEmpty()) {
            // The newest segment is never deleted.
            throw Damage.missing(segments.pathOf(1), "there are snapshots, but no segment");
        }
        segments.deletePrepared();
        FileOwner owner = new FileOwner(segments.newIdentity(), settings.clusterId(), settings.pid());
        SegmentHeader header = new SegmentHeader(owner, 1, 1, DurableState.EMPTY);
        segments.prepare(header);
        segments.publish(1);
        List<SegmentHeader> headers = new ArrayList<>(List.of(header));
        return new Recovered(DurableState.EMPTY, new SparseIndex(0), headers, header.length(), 1);
    }

    private SegmentHeader readHeader(OpenFile file, long number, List<SegmentHeader> before, @Nullable Replay replay)
            throws IOException {
        Path path = segments.pathOf(number);
        SegmentHeader header = SegmentHeader.read(file, path);
        header.owner().checkConfigured(settings, path);
        if (header.number() != number) {
            throw Damage.at(path, 0, "its header identifies it as segment " + header.number());
        }
        if (replay != null) {
            FileOwner.checkIdentity(
                    header.owner().identity(), before.getFirst().owner().identity(), path);
            if (header.firstSequence() != replay.nextSequence()
                    || !header.checkpoint().equals(replay.state())) {
                throw Damage.at(path, 0, "it does not follow on the segment before it");
            }
        }
        return header;
    }

    /** The oldest segments may be missing only if a snapshot covers all their entries. */
    private void checkBeginning(SegmentHeader oldest, DurableState state) {
        boolean compacted = state.compactedIndex() > 0 && oldest.checkpoint().acceptedIndex() <= state.compactedIndex();
        if (oldest.number() > 1 && !compacted) {
            throw missing(oldest.number() - 1);
        }
    }

    private Damage missing(long number) {
        return Damage.missing(segments.pathOf(number), "the log is incomplete without it");
    }

    /** Truncates the newest segment after its last complete record, and syncs it. */
    private void settle(Replay replay, OpenFile file, ReadWindow window, Path path) throws IOException {
        long position = replay.position();
        boolean torn = !replay.sealed()
                && new TornTail(window, replay.checksum(), path).mustBeCut(position, replay.nextSequence());
        long synced = segments.syncedSequence(replay.checksum());
        if (!replay.sealed() && synced >= replay.nextSequence()) {
            throw Damage.at(
                    path,
                    position,
                    "it ends before record " + replay.nextSequence() + ", but the log was synced up to record "
                            + synced);
        }
        if (torn) {
            log.warn(
                    "{}: truncating an incomplete, unacknowledged write at offset {}; the log ends at {}",
                    path,
                    position,
                    replay.state().acceptedIndex());
            file.truncate(position);
        }
        RecordHeader last = replay.last();
        if (last != null) {
            rewrite(file, position - last.recordLength(), last.recordLength());
        }
        file.force();
    }

    /**
     * Writes the last record again, so that the next sync stores it. After a failed sync, the operating system may mark the cached pages
     * as clean although the disk lacks them. The record is then readable, but another sync alone would not write it.
     */
    private void rewrite(OpenFile file, long position, int length) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(length);
        file.read(record, position);
        // If the file ends within the zeros that pad the record, the buffer supplies the missing zeros.
        file.write(record.clear(), position);
    }

    /** Publishes the next segment, which is always prepared before its predecessor is sealed. Returns the offset of its first record. */
    private long goOn(List<SegmentHeader> headers, Replay replay) throws IOException {
        long number = headers.getLast().number() + 1;
        if (!segments.isPrepared(number)) {
            throw missing(number);
        }
        segments.publish(number);
        try (OpenFile file = segments.open(number)) {
            SegmentHeader header = readHeader(file, number, headers, replay);
            headers.add(header);
            return header.length();
        }
    }
}
