package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.stream.StreamOutput;
import io.omnipaxos.message.Envelope;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The sending end of a reversed stream, with the frames that the peer has not acknowledged. Guarded by its {@link PeerStreams},
 * except that one thread at a time writes without that lock.
 */
final class OutgoingStream {

    final StreamOutput output;

    /** Whether a thread has the right to write. */
    boolean writing;

    /** The thread with that right, if it may block. */
    @Nullable
    Thread writer;

    private final StreamCodec codec;
    private final Deque<Sent> unacknowledged = new ArrayDeque<>();

    /** Begins at random, so that an acknowledgement for an earlier stream matches no frame. */
    private long position = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / 2);

    private volatile long writtenBytes;
    private long acknowledgedBytes;
    private long keptAliveAt = System.nanoTime();
    private boolean stalled;

    /** A frame. */
    static final class Sent {

        final long sentAt = System.nanoTime();
        final boolean expectsResponse;
        private final long position;
        private final long acknowledges;

        /** Null in a mere acknowledgement, which has no deadline. */
        private final @Nullable List<Envelope> envelopes;

        private volatile long endOffset;
        private boolean withdrawn;

        private Sent(long position, long acknowledges, @Nullable List<Envelope> envelopes) {
            this.position = position;
            this.acknowledges = acknowledges;
            this.envelopes = envelopes;
            this.expectsResponse = envelopes != null && ExpectedAnswers.isAnyExpected(envelopes);
        }

        /** Returns its messages, unless they were given back to the queue. */
        List<Envelope> messages() {
            return envelopes == null || withdrawn ? List.of() : envelopes;
        }
    }

    /** Writes the first frame, which fits into the empty send buffer. */
    OutgoingStream(StreamOutput output, StreamCodec codec) throws IOException {
        this.output = output;
        this.codec = codec;
        output.write(codec.encodeFirst(position));
    }

    /** Appends a frame, which the caller then {@linkplain #write writes}. */
    Sent append(long acknowledges, @Nullable List<Envelope> envelopes) {
        Sent frame = new Sent(++position, acknowledges, envelopes);
        unacknowledged.addLast(frame);
        if (envelopes != null) {
            keptAliveAt = frame.sentAt;
        }
        return frame;
    }

    /** @throws PeerFailure if a message is too large */
    void write(Sent frame, int maxBytes) throws IOException, PeerFailure {
        byte[] body = PeerClient.checkSize(codec.body(frame.envelopes), maxBytes);
        byte[] bytes = codec.encode(frame.position, frame.acknowledges, body);
        frame.endOffset = writtenBytes + bytes.length;
        writtenBytes = frame.endOffset;
        output.write(bytes);
    }

    /** Removes and returns the oldest frame if the peer has received it. */
    @Nullable
    Sent pollAcknowledged(long received) {
        Sent oldest = unacknowledged.peekFirst();
        if (oldest == null || received < oldest.position || received > position) {
            return null;
        }
        unacknowledged.removeFirst();
        acknowledgedBytes = oldest.endOffset;
        stalled = stalled && nanosUntilOverdue(oldest.sentAt, 0, 0) != Long.MAX_VALUE;
        return oldest;
    }

    /**
     * Returns {@link Long#MAX_VALUE} if no frame has a deadline.
     *
     * @param delay how long the peer may hold back the acknowledgement of a frame to which it has no response
     */
    long nanosUntilOverdue(long now, long limit, long delay) {
        long left = Long.MAX_VALUE;
        for (Sent frame : unacknowledged) {
            if (frame.envelopes != null) {
                left = Math.min(left, frame.sentAt + limit + (frame.expectsResponse ? 0 : delay) - now);
                if (frame.expectsResponse) {
                    break;
                }
            }
        }
        return left;
    }

    boolean awaitsResponseSince(long time) {
        for (Sent frame : unacknowledged) {
            if (frame.expectsResponse) {
                return frame.sentAt - time <= 0;
            }
        }
        return false;
    }

    /** Returns the unacknowledged messages, to be sent another way. The stream is stalled until the peer has caught up. */
    List<Envelope> withdraw() {
        List<Envelope> messages = new ArrayList<>();
        for (Sent frame : unacknowledged) {
            messages.addAll(frame.messages());
            frame.withdrawn = true;
            stalled |= frame.envelopes != null;
        }
        return messages;
    }

    void endWriting() {
        writing = false;
        writer = null;
    }

    boolean isStalled() {
        return stalled;
    }

    long unacknowledgedBytes() {
        return writtenBytes - acknowledgedBytes;
    }

    /** When the last frame that needs an acknowledgement was sent. */
    long keptAliveAt() {
        return keptAliveAt;
    }
}
