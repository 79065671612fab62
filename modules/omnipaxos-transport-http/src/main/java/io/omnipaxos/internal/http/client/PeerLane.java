package io.omnipaxos.internal.http.client;

import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.connection.OutgoingConnection;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.support.TransportTasks;
import io.omnipaxos.internal.support.concurrent.Backoff;
import io.omnipaxos.message.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending thread of one lane to one peer: takes what has gathered, sends it as one batch, hands the answer over.
 *
 * <p>What was in a request that failed is dropped, as the protocol repairs it. While the peer is not reachable the lane
 * asks with empty batches, not before something new was to be said and a short time has passed: on the heartbeat lane
 * at each new heartbeat, on the log lane less and less often, as the other lane's success wakes it anyway. A node that
 * ends asks without a reason of its own.
 *
 * <p>While the {@linkplain PeerStreams streams} are active, the lane only sends an empty batch now and then. That keeps its
 * connection and session ready, and shows which process is at the peer's URL.
 */
public final class PeerLane implements Runnable {

    private static final Logger logger = LoggerFactory.getLogger(PeerLane.class);
    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
    /** Then an empty batch keeps the connection open, so that a new leader has one to everybody. */
    private static final Duration LONGEST_SILENCE =
            OutgoingConnection.KEEP_ALIVE.multipliedBy(2).dividedBy(3);

    /** Between questions to a peer whose own requests do not reach this node. */
    private static final Duration UNHEARD_PAUSE = Duration.ofMillis(20);

    private final HttpTransportSettings settings;
    private final Lane lane;
    private final PeerLink link;
    private final PeerStreams streams;
    private final PeerClient client;
    private final Handover handover;
    private final Counters counters;
    private final LongSupplier nanoTime;

    /**
     * Where answers and news of the peer go.
     *
     * @param ownMember whether this node takes itself for a member
     */
    public record Handover(
            Consumer<Batch> received, LongConsumer reconnected, LongConsumer gone, BooleanSupplier ownMember) {}

    private int failures;

    /** Since the last success: what fails each time is not told each time. */
    private boolean unexpectedWasLogged;

    private long offersSeen;
    private long notBefore;
    private long exchangedAt;

    public PeerLane(
            HttpTransportSettings settings,
            Lane lane,
            PeerLink link,
            PeerClient client,
            Handover handover,
            Counters counters,
            LongSupplier nanoTime) {
        this.settings = settings;
        this.lane = lane;
        this.link = link;
        this.client = client;
        this.handover = handover;
        this.counters = counters;
        this.nanoTime = nanoTime;
        this.notBefore = nanoTime.getAsLong();
        this.exchangedAt = notBefore;
        this.streams = link.streams();
        streams.attach(lane, client, handover);
        client.inviteWith(streams::invitation);
    }

    @Override
    public void run() {
        try {
            TransportTasks.repeat(() -> !link.isClosed(), () -> {
                if (streams.isActive()) {
                    standBy();
                } else if (link.isReachable()) {
                    sendBatch();
                } else {
                    ask();
                }
            });
        } finally {
            client.close();
            streams.awaitThreads();
        }
    }

    /** When the streams end, a request tells at once whether the peer's process has ended too. */
    private void standBy() throws InterruptedException {
        Duration interval = lane == Lane.HEARTBEAT ? PeerStreams.KEEP_ALIVE : LONGEST_SILENCE;
        streams.awaitInactive(exchangedAt + interval.toNanos() - nanoTime.getAsLong());
        if (!link.isClosed() && (streams.isActive() || link.isReachable())) {
            exchange(streams.takeForRequest(lane));
        }
    }

    private void sendBatch() throws InterruptedException {
        OutboundQueue queue = link.queue(lane);
        boolean asks = asks();
        if (asks) {
            queue.awaitMessage(UNHEARD_PAUSE.toNanos(), () -> link.isClosed() || !link.isReachable());
        } else {
            queue.awaitMessage(
                    silenceLeft(), () -> link.isClosed() || !link.isReachable() || asks() || streams.isActive());
        }
        if (link.isReachable() && !link.isClosed()) {
            List<Envelope> batch = streams.takeForRequest(lane);
            if (asks || !batch.isEmpty() || silenceLeft() <= 0) {
                exchange(batch);
            }
        }
    }

    private long silenceLeft() {
        return exchangedAt + LONGEST_SILENCE.toNanos() - nanoTime.getAsLong();
    }

    private boolean asks() {
        return lane == Lane.HEARTBEAT && link.asks();
    }

    /** Sends nothing: messages wait until the peer answers, or leave with an answer to the peer's own request. */
    private void ask() throws InterruptedException {
        OutboundQueue queue = link.queue(lane);
        queue.awaitOfferAfter(
                offersSeen,
                notBefore,
                () -> asks() || silenceLeft() <= 0,
                () -> link.isClosed() || link.isReachable() || streams.isActive());
        if (!link.isClosed() && !link.isReachable() && !streams.isActive()) {
            offersSeen = queue.offers();
            client.closeConnection();
            exchange(List.of());
        }
    }

    private void exchange(List<Envelope> batch) {
        exchangedAt = nanoTime.getAsLong();
        try {
            answered(batch.size(), client.exchange(batch));
        } catch (PeerFailure failure) {
            failed(batch.size(), failure);
        } catch (RuntimeException | Error unexpected) {
            // The connection may hold half a request.
            client.abortConnection();
            if (!link.isClosed() && !unexpectedWasLogged) {
                unexpectedWasLogged = true;
                logger.error("Node {}: a request to node {} failed", settings.pid(), link.peer(), unexpected);
            }
            failed(batch.size(), PeerFailure.unreachable("failed on this side: " + unexpected));
        } finally {
            streams.requestEnded(lane);
        }
    }

    private void answered(int messages, Batch answer) {
        failures = 0;
        unexpectedWasLogged = false;
        counters.sent(messages);
        streams.responded(answer.boot());
        if (link.answered(lane, answer.boot(), nanoTime.getAsLong() - exchangedAt)) {
            handover.reconnected().accept(link.peer());
        }
        link.counted(client.isMember() || !handover.ownMember().getAsBoolean());
        handover.received().accept(answer);
    }

    private void failed(int messages, PeerFailure failure) {
        counters.dropped(messages);
        if (link.isClosed()) {
            return;
        }
        if (failure.isRefusedConnection()) {
            handover.gone().accept(link.peer());
        }
        streams.requestFailed(lane, messages == 0 ? PeerFailure.unreachable(failure.words()) : failure);
        notBefore = nanoTime.getAsLong() + pause().toNanos();
        failures++;
    }

    private Duration pause() {
        if (lane == Lane.HEARTBEAT) {
            return settings.electionTimeout().dividedBy(20);
        }
        return PAUSES.after(failures + 1);
    }
}
