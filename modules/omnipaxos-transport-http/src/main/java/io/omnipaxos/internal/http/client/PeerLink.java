package io.omnipaxos.internal.http.client;

import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MessageSize;
import io.omnipaxos.internal.support.prose.PeerErrors;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.transport.PeerConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is known of one peer, and the queues of its two lanes.
 *
 * <p>The peer is reachable or not as a whole: when a request on one lane fails, the other lane too asks with an empty
 * batch before it risks messages. What waits meanwhile travels with the answers to the peer's own requests. A change is
 * logged in one line, and one of the same kind not again within a minute. Safe for use by any thread.
 */
public final class PeerLink {

    private static final Logger logger = LoggerFactory.getLogger(PeerLink.class);

    /** Enough for a reply that is made, and synced, while the request waits; too short to hold up the peer's lane. */
    private static final Duration MAX_HOLD = Duration.ofMillis(20);

    private static final Duration QUIET = Duration.ofMinutes(1);
    private static final int MOST_WARNINGS = 8;
    private static final int DUPLICATE_ALTERNATIONS = 8;

    private static final String BUSY_PORT =
            ". If that node runs, and this is its application's port, all request threads may be busy: set omnipaxos.transport.port";

    private final HttpTransportSettings settings;
    private final long peer;
    private final Supplier<String> label;
    private final LongSupplier nanoTime;
    private final long createdAt;
    private final long holdNanos;
    private final PeerStreams streams;
    private final Map<Lane, OutboundQueue> queues = new EnumMap<>(Lane.class);
    /** The oldest first. */
    private final List<ExpectedAnswers> expected = new CopyOnWriteArrayList<>();

    private final Map<Lane, String> errors = new EnumMap<>(Lane.class);

    private volatile boolean reachable;

    /** Whether the last attempt failed; neither this nor reachable before the first one. */
    private volatile boolean failing;

    private volatile boolean closed;

    /** Whether the peer is asked all the time for what it has to say. */
    private volatile boolean asks;

    private @Nullable String peerBoot;

    /** Whether a request has come from another process than the last response. */
    private boolean heardOther;

    private int alternations;
    private @Nullable Long lastContact;
    private @Nullable Duration roundTrip;
    /** When which words were last warned with, the oldest first: two faults may take turns. */
    private final Map<String, Long> warned = new LinkedHashMap<>();

    /** Since when the peer does not count this node as a member, null if it does; and whether that was logged. */
    private @Nullable Long strangerSince;

    private boolean strangerWasLogged;

    /** Whether the present outage was logged, and so its end shall be. */
    private boolean endToBeLogged = true;

    public PeerLink(HttpTransportSettings settings, long peer, LongSupplier nanoTime, Counters counters) {
        this(settings, peer, () -> Long.toString(peer), nanoTime, counters);
    }

    /** @param label how log messages refer to the peer */
    public PeerLink(
            HttpTransportSettings settings,
            long peer,
            Supplier<String> label,
            LongSupplier nanoTime,
            Counters counters) {
        this.label = label;
        this.settings = settings;
        this.peer = peer;
        this.nanoTime = nanoTime;
        this.createdAt = nanoTime.getAsLong();
        this.holdNanos = Math.min(
                MAX_HOLD.toNanos(), settings.electionTimeout().dividedBy(20).toNanos());
        long maxBytes = settings.maxMessageBytes();
        queues.put(Lane.HEARTBEAT, new OutboundQueue(Lane.HEARTBEAT, maxBytes, nanoTime, counters));
        queues.put(Lane.LOG, new OutboundQueue(Lane.LOG, 8 * maxBytes, nanoTime, counters));
        this.streams = new PeerStreams(settings, this, counters);
    }

    public PeerStreams streams() {
        return streams;
    }

    public long peer() {
        return peer;
    }

    OutboundQueue queue(Lane lane) {
        return Objects.requireNonNull(queues.get(lane));
    }

    public void offer(Envelope envelope) {
        for (ExpectedAnswers answers : expected) {
            if (answers.offer(envelope)) {
                return;
            }
        }
        queue(Lane.of(envelope.message())).offer(envelope);
    }

    boolean isReachable() {
        return reachable;
    }

    /** Whether the last request failed, so that what waits leaves with answers. */
    public boolean isFailing() {
        return failing;
    }

    boolean isClosed() {
        return closed;
    }

    boolean asks() {
        return asks;
    }

    public void ask() {
        asks = true;
        streams.disable();
        queue(Lane.HEARTBEAT).wake();
    }

    /**
     * Hands over what the peer sent, and waits a moment for what is said to it.
     *
     * @return what travels with the answer to the peer's request
     */
    public List<Envelope> exchange(Batch batch, Lane lane, Runnable handle) {
        requestedBy(batch.boot());
        ExpectedAnswers answers = new ExpectedAnswers(batch);
        if (failing || answers.isEmpty()) {
            handle.run();
            return takeForAnswer(lane);
        }
        expected.add(answers);
        List<Envelope> taken = new ArrayList<>();
        try {
            handle.run();
            taken.addAll(answers.await(holdNanos));
        } finally {
            expected.remove(answers);
        }
        taken.addAll(takeForAnswer(lane));
        return taken;
    }

    /**
     * What may travel with the answer to a request of the peer. Unless the peer cannot be reached, that is no part of the
     * log, which would overtake what is on its way.
     */
    private List<Envelope> takeForAnswer(Lane lane) {
        long fitting = settings.maxMessageBytes();
        if (!failing) {
            return lane == Lane.HEARTBEAT ? queue(lane).take(fitting) : List.of();
        }
        try {
            queue(lane).awaitMessage(holdNanos, () -> closed);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        List<Envelope> waiting = new ArrayList<>(queue(lane).take(fitting));
        if (lane == Lane.HEARTBEAT) {
            // The peer may have no reason to ask on the log lane, and a heartbeat may be waiting at each of its
            // requests.
            long left = fitting
                    - waiting.stream()
                            .mapToLong(envelope -> MessageSize.of(envelope.message()))
                            .sum();
            waiting.addAll(
                    queue(Lane.LOG).take(Math.min(left, fitting / 4), waiting.isEmpty() ? Long.MAX_VALUE : left));
        }
        return waiting;
    }

    /** The peer sent something by itself. */
    public synchronized void heard() {
        lastContact = nanoTime.getAsLong();
    }

    synchronized void requestedBy(String boot) {
        heardOther |= !boot.equals(peerBoot);
    }

    /**
     * The peer answered.
     *
     * @param roundTripNanos negative if the peer may have held back its response
     * @return whether it did so for the first time, after a failure, or after it was started anew
     */
    boolean answered(Lane lane, String boot, long roundTripNanos) {
        boolean wasReachable;
        boolean again;
        synchronized (this) {
            wasReachable = reachable;
            again = !reachable || !boot.equals(peerBoot);
            lastContact = nanoTime.getAsLong();
            if (lane == Lane.HEARTBEAT && roundTripNanos >= 0) {
                // On the other lane the peer's disk is in it.
                roundTrip = Duration.ofNanos(roundTripNanos);
            }
            watchForDuplicate(boot);
            peerBoot = boot;
            errors.remove(lane);
            failing = false;
            if (!wasReachable) {
                errors.clear();
                reachable = true;
                if (endToBeLogged) {
                    logger.info("Node {} reaches node {}", settings.pid(), label.get());
                }
                endToBeLogged = false;
            }
        }
        if (!wasReachable) {
            queues.values().forEach(this::dropStale);
            queues.values().forEach(OutboundQueue::wake);
        }
        return again;
    }

    /**
     * The peer answered and said whether it counts this node as a member. It may learn of a change later than this node,
     * so that only what lasts is logged, once.
     */
    synchronized void counted(boolean asMember) {
        if (asMember) {
            strangerSince = null;
            strangerWasLogged = false;
            return;
        }
        long now = nanoTime.getAsLong();
        if (strangerSince == null) {
            strangerSince = now;
        }
        long patience = settings.electionTimeout().multipliedBy(10).toNanos();
        if (!strangerWasLogged && now - strangerSince >= patience) {
            strangerWasLogged = true;
            logger.warn(
                    "Node {}: node {} does not count this node as a member of the cluster. Unless node {} has yet"
                            + " to learn of the last change of members, check omnipaxos.pid and omnipaxos.peers."
                            + " Only if this node has no data to keep, move its storage aside, replace omnipaxos.peers with"
                            + " omnipaxos.join, and add it with the endpoint's action 'reconfigure'. With its present storage, it would not join, and could lead a second cluster",
                    settings.pid(),
                    peer,
                    peer);
        }
    }

    /** After a restart, only a few late requests of the former process alternate with the responses of the new one. */
    private void watchForDuplicate(String boot) {
        if (!boot.equals(peerBoot)) {
            alternations = 0;
        } else if (heardOther && ++alternations >= DUPLICATE_ALTERNATIONS && mayWarn("duplicate")) {
            logger.warn(
                    "Node {}: two processes run with the same pid {}. Stop the duplicate, which is not at the URL in omnipaxos.peers",
                    settings.pid(),
                    peer);
        }
        heardOther = false;
    }

    /** A request failed. */
    void failed(Lane lane, PeerFailure failure) {
        failed(lane, failure, true);
    }

    /** @param needsWebServer false if the peer receives on streams, so that its request threads cannot be the cause */
    void failed(Lane lane, PeerFailure failure, boolean needsWebServer) {
        boolean wasReachable;
        synchronized (this) {
            wasReachable = reachable;
            boolean isNews = isNews(failure.words());
            errors.put(lane, failure.words());
            if (failure.peerAnswers()) {
                lastContact = nanoTime.getAsLong();
                if (mayWarn(failure.words())) {
                    logger.warn("Node {}: node {} refused messages: {}", settings.pid(), label.get(), failure.words());
                }
                return;
            }
            boolean first = wasReachable || warned.isEmpty();
            boolean mayBeStarting = peerBoot == null
                    && PeerErrors.isNoResponse(failure.words())
                    && nanoTime.getAsLong() - createdAt < QUIET.toNanos();
            if (mayBeStarting && !failing) {
                logger.info("Node {} waits for node {}: {}", settings.pid(), label.get(), failure.words());
            }
            reachable = false;
            failing = true;
            if (!mayBeStarting && (first || isNews)) {
                boolean mayWarn = mayWarn(failure.words());
                endToBeLogged = mayWarn || (!first && endToBeLogged);
                if (mayWarn) {
                    String advice =
                            needsWebServer && wasReachable && PeerErrors.isTimeout(failure.words()) ? BUSY_PORT : "";
                    logger.warn(
                            "Node {} cannot reach node {}: {}{}", settings.pid(), label.get(), failure.words(), advice);
                }
            }
        }
        queues.values().forEach(this::dropStale);
        if (wasReachable) {
            queues.values().forEach(OutboundQueue::wake);
        }
    }

    public synchronized PeerConnection connection() {
        if (lastContact == null && errors.isEmpty()) {
            return PeerConnection.UNTRIED;
        }
        Duration silence = lastContact == null ? null : Duration.ofNanos(nanoTime.getAsLong() - lastContact);
        String error = errors.values().stream().findFirst().orElse(null);
        return new PeerConnection(reachable, silence, roundTrip, error, streams.isActive());
    }

    /** Ends all waiting. */
    public void close() {
        closed = true;
        streams.disable();
        queues.values().forEach(OutboundQueue::wake);
    }

    public void clear(Counters counters) {
        queues.values().forEach(queue -> counters.dropped(queue.clear()));
    }

    /** Two election timeouts on, the protocol has repeated or replaced what waits. */
    private void dropStale(OutboundQueue queue) {
        queue.dropOlderThan(settings.electionTimeout().multipliedBy(2).toNanos());
    }

    /** A peer that does not answer may answer later with what keeps it away for good, such as a wrong URL. */
    private boolean isNews(String words) {
        return errors.values().stream().noneMatch(known -> causeOf(known).equals(causeOf(words)));
    }

    /** A peer that is down is met with one failure or another. */
    private static String causeOf(String words) {
        return PeerErrors.isNoResponse(words) ? "" : kindOf(words);
    }

    private boolean mayWarn(String words) {
        long now = nanoTime.getAsLong();
        String kind = kindOf(words);
        warned.values().removeIf(at -> now - at >= QUIET.toNanos());
        if (warned.containsKey(kind)) {
            return false;
        }
        if (warned.size() >= MOST_WARNINGS) {
            warned.remove(warned.keySet().iterator().next());
        }
        warned.put(kind, now);
        return true;
    }

    /** A status, or what became of the connection. What follows may be of somebody else, and be new each time. */
    private static String kindOf(String words) {
        return words.split(":", 2)[0];
    }
}
