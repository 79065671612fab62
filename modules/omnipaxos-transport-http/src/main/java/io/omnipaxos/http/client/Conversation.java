package io.omnipaxos.http.client;

import io.omnipaxos.http.protocol.Batch;
import io.omnipaxos.http.protocol.Frame;
import io.omnipaxos.http.protocol.RequestIdentity;
import io.omnipaxos.message.Envelope;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests on a connection that has left HTTP, until each is answered. While an answer takes its time the next request
 * follows, so that a peer that is far away, or its disk, does not hold up what comes after; one whose answer comes soon gets
 * fewer and larger requests. Used by one thread.
 */
final class Conversation {

    /** Together with those that the log has on its way. */
    static final int MOST_OPEN = Frame.MAX_IN_FLIGHT;

    /** Longer than a peer in the same data centre usually takes. */
    private static final Duration PATIENCE = Duration.ofMillis(5);

    private final Line line;
    private final URI address;
    private final Duration limit;
    private final int mostBytesOpen;
    private final LongSupplier nanoTime;
    private final Deque<Request> open = new ArrayDeque<>();
    /** When the next request may follow. */
    private long nextAt;

    /**
     * Begins.
     *
     * @param address of the peer, for the words of a failure
     * @param limit how long each answer may take
     * @param mostBytesOpen that may be on their way when another request follows, less than 0 if none does
     */
    Conversation(Line line, URI address, Duration limit, int mostBytesOpen, LongSupplier nanoTime) {
        this.line = line;
        this.address = address;
        this.limit = limit;
        this.mostBytesOpen = mostBytesOpen;
        this.nanoTime = nanoTime;
    }

    /** The connection. */
    interface Line {

        Sent send(List<Envelope> envelopes) throws PeerFailure;

        /** Waits for an answer; null if it is not there after this time or before. */
        @Nullable
        Frame receive(Duration time) throws PeerFailure;

        /** Reads the answer to a request. */
        Batch read(Frame answer, RequestIdentity identity) throws PeerFailure;
    }

    /** A request that has left. */
    record Sent(RequestIdentity identity, int bytes) {}

    /** What is said. */
    interface Partner {

        /** What has gathered since the last request; empty if nothing follows. */
        List<Envelope> more();

        /** A request was answered. */
        void answered(int messages, Batch answer);
    }

    private record Request(Sent sent, List<Envelope> envelopes, long sentAt) {}

    /**
     * Sends a request, and perhaps more, and waits for all answers.
     *
     * @return what was not answered, a request each: the peer has ended the connection, as it may at any time
     */
    List<List<Envelope>> hold(List<Envelope> first, Partner partner) throws PeerFailure {
        List<Envelope> leaving = first;
        try {
            send(leaving);
            while (!open.isEmpty()) {
                leaving = List.of();
                Frame answer = line.receive(timeToWait());
                if (answer != null) {
                    take(answer, partner);
                }
                if (!open.isEmpty() && mayFollow() && nanoTime.getAsLong() - nextAt >= 0) {
                    leaving = partner.more();
                    send(leaving);
                }
            }
            return List.of();
        } catch (PeerFailure failure) {
            if (!failure.isClosedByPeer()) {
                throw failure;
            }
            return unanswered(leaving);
        }
    }

    private void take(Frame answer, Partner partner) throws PeerFailure {
        Request request = requestOf(answer);
        Batch batch = line.read(answer, request.sent.identity());
        open.remove(request);
        partner.answered(request.envelopes.size(), batch);
    }

    private void send(List<Envelope> envelopes) throws PeerFailure {
        long now = nanoTime.getAsLong();
        nextAt = now + PATIENCE.toNanos();
        if (open.isEmpty() || !envelopes.isEmpty()) {
            open.addLast(new Request(line.send(envelopes), envelopes, now));
        }
    }

    /** Each has the same time, whatever is on its way before it. */
    private boolean mayFollow() {
        int bytes = 0;
        for (Request request : open) {
            bytes += request.sent.bytes();
        }
        return open.size() < MOST_OPEN && bytes <= mostBytesOpen;
    }

    private Duration timeToWait() throws PeerFailure {
        long now = nanoTime.getAsLong();
        Duration left = limit.minusNanos(now - open.getFirst().sentAt);
        if (left.isNegative() || left.isZero()) {
            throw PeerFailure.timedOut(limit, address);
        }
        Duration untilNext = Duration.ofNanos(Math.max(0, nextAt - now));
        return mayFollow() && untilNext.compareTo(left) < 0 ? untilNext : left;
    }

    private Request requestOf(Frame answer) throws PeerFailure {
        for (Request request : open) {
            if (request.sent.identity().counter() == answer.counter()) {
                return request;
            }
        }
        throw PeerFailure.unreachable("sent an unexpected response: " + address);
    }

    private List<List<Envelope>> unanswered(List<Envelope> leaving) {
        List<List<Envelope>> unanswered = new ArrayList<>();
        open.forEach(request -> unanswered.add(request.envelopes));
        if (!leaving.isEmpty() || unanswered.isEmpty()) {
            unanswered.add(leaving);
        }
        return unanswered;
    }
}
