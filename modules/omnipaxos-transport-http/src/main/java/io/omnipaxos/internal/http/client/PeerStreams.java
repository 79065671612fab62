package io.omnipaxos.internal.http.client;

import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Frame;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MessageSize;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.internal.http.stream.ReversedStreams;
import io.omnipaxos.internal.http.stream.StreamOutput;
import io.omnipaxos.internal.http.support.TransportTasks;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.message.Envelope;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The four reversed streams between this node and a peer: one for each lane and direction. They carry the messages while they are
 * <i>active</i>, that is, all are open and no acknowledgement is overdue. Otherwise the lanes send requests, beginning with the
 * unacknowledged messages. A stream that is merely late stays open, because a busy web server would accept no new one.
 *
 * <p>Thread-safe. Nothing is written, and the node is not called, under this object's lock.
 */
public final class PeerStreams implements ReversedStreams {

    private static final Logger logger = LoggerFactory.getLogger(PeerStreams.class);

    /** Less than the time after which a receiver ends a silent stream, or forgets which process has the peer's pid. */
    static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

    /** So many unacknowledged bytes fit into a socket's send buffer, so the caller can write them itself. */
    private static final int NON_BLOCKING_BYTES = 8 << 10;

    private final HttpTransportSettings settings;
    private final PeerLink link;
    private final Counters counters;
    private final long acknowledgementDelay;
    private final Invitations invitations = new Invitations();
    private final Map<Lane, Streams> lanes = new EnumMap<>(Lane.class);
    private final ExecutorService threads;

    private volatile boolean active;
    private volatile boolean disabled;

    /** The start of the peer that has last responded at its URL. All streams belong to it. */
    private String peerBoot = "";

    PeerStreams(HttpTransportSettings settings, PeerLink link, Counters counters) {
        this.settings = settings;
        this.link = link;
        this.counters = counters;
        this.acknowledgementDelay = settings.electionTimeout().dividedBy(4).toNanos();
        this.threads = Executors.newCachedThreadPool(Daemons.named(settings.pid(), "stream-" + link.peer()));
    }

    /** Called once for each lane, before its thread starts. */
    synchronized void attach(Lane lane, PeerClient client, PeerLane.Handover handover) {
        lanes.put(lane, new Streams(lane, client, handover));
    }

    private Streams of(Lane lane) {
        return Objects.requireNonNull(lanes.get(lane));
    }

    /** Returns the invitation for the lanes' requests, or an empty text. */
    String invitation() {
        return disabled ? "" : invitations.own();
    }

    @Override
    public synchronized void invited(String boot, String invitation) {
        invitations.add(boot, invitation);
        openMissing();
    }

    /** The process at the peer's URL has responded to a request, so it may also accept a new connection. */
    synchronized void responded(String boot) {
        if (!boot.equals(peerBoot)) {
            closeAll();
            peerBoot = boot;
            lanes.values().forEach(streams -> streams.retries = new StreamRetries(System.nanoTime()));
        }
        openMissing();
    }

    private void openMissing() {
        String invitation = invitations.from(peerBoot);
        if (invitation != null && !disabled) {
            lanes.values().forEach(streams -> streams.openIfDue(invitation));
        }
    }

    @Override
    public synchronized boolean accepts(RequestIdentity request, String invitation) {
        return !disabled
                && request.boot().equals(peerBoot)
                && invitations.isOwn(invitation)
                && !of(request.lane()).hasBlockedWriter();
    }

    @Override
    public void opened(RequestIdentity request, StreamOutput output) {
        Streams streams;
        synchronized (this) {
            streams = of(request.lane());
        }
        try {
            OutgoingStream opened = new OutgoingStream(output, streams.client.outgoingCodec(request));
            synchronized (this) {
                if (disabled || !request.boot().equals(peerBoot)) {
                    output.close();
                } else {
                    streams.replaceOutgoing(opened);
                    lanes.values().forEach(each -> each.retries.hasten());
                    openMissing();
                }
            }
        } catch (IOException gone) {
            output.close();
        }
        flush();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized void closed(StreamOutput output) {
        for (Streams streams : lanes.values()) {
            if (streams.outgoing != null && streams.outgoing.output == output) {
                streams.replaceOutgoing(null);
            }
        }
    }

    /** The first frame has arrived. Only now does the stream replace the previous one. */
    void opened(IncomingStream stream, long position) {
        synchronized (this) {
            Streams streams = of(stream.lane);
            if (streams.opening == stream) {
                streams.opening = null;
                streams.replaceIncoming(stream);
                streams.received = position;
            }
        }
        flush();
    }

    synchronized void ended(IncomingStream stream) {
        Streams streams = of(stream.lane);
        if (streams.opening == stream) {
            streams.opening = null;
        } else if (streams.incoming == stream) {
            streams.replaceIncoming(null);
        } else {
            return;
        }
        streams.retries.ended(stream.startedAt, System.nanoTime());
    }

    void received(IncomingStream stream, long position, Frame frame, Batch batch) {
        Streams streams;
        boolean reconnected;
        synchronized (this) {
            streams = of(stream.lane);
            if (streams.incoming != stream) {
                // The peer sends it again.
                return;
            }
            streams.received = position;
            streams.owedSince = streams.owedBytes == 0 ? System.nanoTime() : streams.owedSince;
            streams.owedBytes += frame.body().length;
            reconnected = streams.acknowledged(frame.counter());
        }
        link.heard();
        if (reconnected) {
            streams.handover.reconnected().accept(link.peer());
            flush();
        }
        streams.handover.received().accept(batch);
    }

    /** Detects an overdue acknowledgement, sends what is due, and returns the nanoseconds until it must be called again. */
    long runTimers(IncomingStream stream, URI address) {
        Streams streams;
        long wait;
        synchronized (this) {
            streams = of(stream.lane);
            long now = System.nanoTime();
            long untilOverdue = streams.nanosUntilOverdue(now);
            if (untilOverdue <= 0) {
                if (active) {
                    // First, so that the lanes probe the peer instead of sending messages that may be lost.
                    link.failed(stream.lane, PeerFailure.timedOut(streams.client.limit(), address), false);
                }
                streams.withdraw();
                update();
            }
            // A frame that is sent meanwhile cannot be overdue sooner than after the limit.
            wait = Math.min(Math.max(0, untilOverdue), Math.min(streams.limitNanos, KEEP_ALIVE.toNanos() / 2));
            if (!streams.isAnythingDue(now)) {
                boolean owes = streams.owedBytes > 0 && streams.outgoing != null;
                return owes ? Math.min(wait, streams.owedSince + acknowledgementDelay - now) : wait;
            }
        }
        streams.write();
        return wait;
    }

    @Override
    public void flush() {
        if (active) {
            for (Streams streams : lanes.values()) {
                if (streams.queue.bytes() > 0) {
                    streams.write();
                }
            }
        }
    }

    boolean isActive() {
        return active;
    }

    /** Returns whether all streams are open, even if they are stalled. */
    synchronized boolean areOpen() {
        for (Streams streams : lanes.values()) {
            if (streams.outgoing == null || streams.incoming == null) {
                return false;
            }
        }
        return lanes.size() == Lane.values().length;
    }

    synchronized void awaitInactive(long nanos) throws InterruptedException {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; active && left > 0; left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Takes the messages for a request, unless the streams carry them. No stream overtakes them before {@link #requestEnded}. */
    synchronized List<Envelope> takeForRequest(Lane lane) {
        List<Envelope> batch =
                active || !link.isReachable() ? List.of() : link.queue(lane).take(settings.maxMessageBytes());
        of(lane).requesting |= !batch.isEmpty();
        return batch;
    }

    void requestEnded(Lane lane) {
        synchronized (this) {
            of(lane).requesting = false;
        }
        flush();
    }

    /** While the streams are active, a failed request only shows that the peer's web server is busy. */
    synchronized void requestFailed(Lane lane, PeerFailure failure) {
        if (!active) {
            link.failed(lane, failure, !areOpen());
        }
    }

    @Override
    public synchronized void closeAll() {
        for (Streams streams : lanes.values()) {
            if (streams.opening != null) {
                streams.opening.close();
                streams.opening = null;
            }
            streams.replaceIncoming(null);
            streams.replaceOutgoing(null);
        }
    }

    @Override
    public synchronized void disable() {
        disabled = true;
        closeAll();
        threads.shutdown();
    }

    /** Waits briefly, because Tomcat lets a blocked write return only when it closes the socket. */
    void awaitThreads() {
        // The caller was interrupted in order to end it.
        Thread.interrupted();
        try {
            threads.awaitTermination(100, TimeUnit.MILLISECONDS);
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }

    /** Repeated, because Tomcat ignores an interrupt until it has closed the socket, and does not wake the writer when it stops. */
    private synchronized void interruptWriter(OutgoingStream stream) {
        if (stream.writer != null) {
            stream.writer.interrupt();
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> interruptWriter(stream));
        }
    }

    private void update() {
        boolean usable = areOpen();
        for (Streams streams : lanes.values()) {
            usable &= streams.outgoing != null && !streams.outgoing.isStalled();
        }
        if (usable != active) {
            active = usable;
            if (!usable) {
                lanes.values().forEach(Streams::withdraw);
            }
            logger.atLevel(usable ? Level.INFO : Level.DEBUG)
                    .log("The streams of {} are {}", this, usable ? "active" : "inactive");
            notifyAll();
            lanes.keySet().forEach(lane -> link.queue(lane).wake());
        }
    }

    @Override
    public String toString() {
        return "node " + settings.pid() + " with node " + link.peer();
    }

    /** The two streams of one lane. Each acknowledges the frames of the other. */
    private final class Streams {

        private final Lane lane;
        private final PeerClient client;
        private final PeerLane.Handover handover;
        private final OutboundQueue queue;
        private final long limitNanos;

        private @Nullable IncomingStream opening;
        private @Nullable IncomingStream incoming;
        private StreamRetries retries = new StreamRetries(System.nanoTime());

        /** The position of the last incoming frame. */
        private long received;

        /** The incoming bytes that still need an acknowledgement, and when the first of them arrived. */
        private long owedBytes;

        private long owedSince;

        private @Nullable OutgoingStream outgoing;
        private @Nullable OutgoingStream replaced;
        private boolean requesting;

        private Streams(Lane lane, PeerClient client, PeerLane.Handover handover) {
            this.lane = lane;
            this.client = client;
            this.handover = handover;
            this.queue = link.queue(lane);
            this.limitNanos = client.limit().toNanos();
        }

        private void openIfDue(String invitation) {
            if ((incoming == null || incoming.needsRenewal()) && opening == null && retries.begin(System.nanoTime())) {
                IncomingStream stream = new IncomingStream(
                        PeerStreams.this, lane, client, settings.maxMessageBytes(), peerBoot, invitation);
                threads.execute(() -> TransportTasks.runGuarded(stream));
                opening = stream;
            }
        }

        private void replaceIncoming(@Nullable IncomingStream next) {
            if (incoming != null) {
                incoming.close();
            }
            incoming = next;
            owedBytes = 0;
            update();
        }

        private void replaceOutgoing(@Nullable OutgoingStream next) {
            OutgoingStream previous = outgoing;
            withdraw();
            outgoing = next;
            update();
            if (previous != null) {
                replaced = previous;
                previous.output.close();
                interruptWriter(previous);
            }
        }

        /** A peer that does not read gets no further stream, and so holds no further thread. */
        private boolean hasBlockedWriter() {
            return replaced != null && replaced.writing;
        }

        private void withdraw() {
            if (outgoing != null) {
                queue.putBack(outgoing.withdraw());
            }
        }

        private long nanosUntilOverdue(long now) {
            return outgoing == null || outgoing.isStalled()
                    ? Long.MAX_VALUE
                    : outgoing.nanosUntilOverdue(now, limitNanos, acknowledgementDelay);
        }

        /** Returns whether the peer counts as reachable again. */
        private boolean acknowledged(long position) {
            OutgoingStream stream = outgoing;
            if (stream == null) {
                return false;
            }
            OutgoingStream.Sent frame = stream.pollAcknowledged(position);
            if (frame == null) {
                return false;
            }
            long roundTrip = -1;
            for (; frame != null; frame = stream.pollAcknowledged(position)) {
                counters.sent(frame.messages().size());
                roundTrip = frame.expectsResponse ? System.nanoTime() - frame.sentAt : roundTrip;
            }
            if (!active) {
                update();
            }
            return active && link.answered(lane, peerBoot, roundTrip);
        }

        /** Writes what is due. Whatever might block, or take long to sign, is left to another thread. */
        private void write() {
            OutgoingStream stream;
            synchronized (PeerStreams.this) {
                stream = outgoing;
                if (stream == null || stream.writing) {
                    return;
                }
                stream.writing = true;
            }
            drain(stream, false);
        }

        private void drain(OutgoingStream stream, boolean mayBlock) {
            try {
                for (var frame = next(stream, mayBlock); frame != null; frame = next(stream, mayBlock)) {
                    stream.write(frame, settings.maxMessageBytes());
                }
            } catch (IOException | PeerFailure | RuntimeException | Error failure) {
                // The messages are sent as a request, whose failure tells the operator what is wrong.
                synchronized (PeerStreams.this) {
                    stream.endWriting();
                    closed(stream.output);
                }
                logger.debug("The {} stream of {} ends: {}", lane.wireName(), PeerStreams.this, failure.toString());
            }
        }

        /** Returns the next frame, or null after giving up or passing on the right to write. */
        private OutgoingStream.@Nullable Sent next(OutgoingStream stream, boolean mayBlock) {
            synchronized (PeerStreams.this) {
                long now = System.nanoTime();
                if (stream != outgoing || !isAnythingDue(now)) {
                    stream.endWriting();
                    return null;
                }
                long queued = sendableBytes(stream, now);
                long room = Math.min(
                        settings.maxMessageBytes(),
                        mayBlock ? Long.MAX_VALUE : NON_BLOCKING_BYTES - stream.unacknowledgedBytes());
                if (!mayBlock && MessageSize.BATCH + queued > room) {
                    threads.execute(() -> drain(stream, true));
                    return null;
                }
                List<Envelope> batch = queued > 0 ? queue.take(room, mayBlock ? Long.MAX_VALUE : room) : List.of();
                owedBytes = 0;
                stream.writer = mayBlock ? Thread.currentThread() : null;
                return stream.append(received, batch.isEmpty() && !isKeepAliveDue(stream, now) ? null : batch);
            }
        }

        private boolean isAnythingDue(long now) {
            boolean acknowledges = owedBytes > 0
                    && (!active
                            || owedBytes >= settings.maxMessageBytes() / 8
                            || now - owedSince >= acknowledgementDelay);
            return outgoing != null
                    && (acknowledges || sendableBytes(outgoing, now) > 0 || isKeepAliveDue(outgoing, now));
        }

        /**
         * No heartbeat follows one whose response is late, unless the peer is
         * heard: it would extend the promises to a leader that cannot act on them.
         */
        private long sendableBytes(OutgoingStream stream, long now) {
            boolean waits = stream.unacknowledgedBytes() > settings.maxMessageBytes() / 4
                    || (lane == Lane.HEARTBEAT
                            && owedBytes == 0
                            && stream.awaitsResponseSince(now - acknowledgementDelay / 2));
            return active && !requesting && !waits ? queue.bytes() : 0;
        }

        /** Not for an incomplete set of streams, so that their receivers end them. */
        private boolean isKeepAliveDue(OutgoingStream stream, long now) {
            return now - stream.keptAliveAt() >= KEEP_ALIVE.toNanos() && areOpen();
        }
    }
}
