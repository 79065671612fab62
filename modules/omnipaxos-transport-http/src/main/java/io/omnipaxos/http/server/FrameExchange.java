package io.omnipaxos.http.server;

import io.omnipaxos.http.authentication.MessageSigner;
import io.omnipaxos.http.authentication.PeerTls;
import io.omnipaxos.http.protocol.Frame;
import io.omnipaxos.http.protocol.FrameReader;
import io.omnipaxos.http.protocol.MalformedBodyException;
import io.omnipaxos.http.protocol.RequestIdentity;
import io.omnipaxos.internal.stream.ReversedStreams;
import io.omnipaxos.internal.stream.StreamOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers a peer on a connection that it upgraded. Whatever is unusual ends the connection: the peer then sends the same
 * as an HTTP request, whose answer has words for it. Read by one thread at a time.
 */
public final class FrameExchange {

    private static final Logger logger = LoggerFactory.getLogger(FrameExchange.class);

    /** Instead of a number of requests: there will be no more. */
    public static final int END = -1;

    /** Longer than an answer waits for what is said to its request. */
    private static final long PATIENCE_MILLIS = 50;

    /** Peers open fewer. */
    private static final int MOST_AT_ONCE = 2 * Frame.MAX_IN_FLIGHT;

    private static final Duration CERTIFICATES_AGE = Duration.ofMinutes(10);

    private final RequestIdentity upgrade;
    private final MessageExchange messages;
    private final @Nullable MessageSigner signer;
    private final String ownUrl;
    private final FrameConnections connections;
    private final @Nullable PeerTls tls;
    private final PeerTls.@Nullable Material material;
    private final FrameReader reader;
    private final @Nullable ReversedStreams streams;
    private final long began = System.nanoTime();
    /** One is taken while a request is answered. */
    private final Semaphore answering = new Semaphore(MOST_AT_ONCE);

    private final ReentrantLock writing = new ReentrantLock();

    private boolean introduced;

    /**
     * Begins.
     *
     * @param upgrade the request that upgraded the connection: all others on it have the same headers, but for the counter
     * @param ownUrl where clients reach this node, or empty
     */
    FrameExchange(
            RequestIdentity upgrade,
            MessageExchange messages,
            @Nullable MessageSigner signer,
            String ownUrl,
            FrameConnections connections) {
        this.upgrade = upgrade;
        this.messages = messages;
        this.signer = signer;
        this.ownUrl = ownUrl;
        this.connections = connections;
        this.streams = messages.streams(upgrade.sender());
        this.reader = new FrameReader(messages.checks().settings().maxMessageBytes());
        this.tls = messages.checks().settings().security().tls();
        this.material = tls == null ? null : tls.present();
    }

    /**
     * Reads what has arrived, once, and answers the requests that are complete with it, perhaps later.
     *
     * @return how many there were, {@link #END} if the connection is to be closed
     */
    public int serve(InputStream in, OutputStream out) throws IOException {
        if (!reader.readFrom(in)) {
            return END;
        }
        try {
            int taken = 0;
            for (Frame request = reader.next(); request != null; request = reader.next()) {
                if (!answering.tryAcquire(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
                    return END;
                }
                if (!answer(request, answer -> send(answer, out))) {
                    answering.release();
                    return END;
                }
                taken++;
            }
            return taken;
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            return END;
        } catch (MalformedBodyException notUnderstood) {
            logger.debug("A connection of node {} ends: {}", upgrade.sender(), notUnderstood.getMessage());
            return END;
        }
    }

    private void send(Frame answer, OutputStream out) {
        writing.lock();
        try {
            out.write(answer.toBytes());
            out.flush();
        } catch (IOException | RuntimeException gone) {
            // Whoever reads from the connection notices that it has ended.
            logger.trace("No response was sent to node {}", upgrade.sender(), gone);
        } finally {
            writing.unlock();
            answering.release();
        }
    }

    /**
     * Does what ends the connection once all answers have left, or after a moment. No other answer begins meanwhile. Not called
     * where an answer is written: that would wait for itself.
     */
    public void afterAnswers(Runnable end) {
        boolean answered = false;
        try {
            answered = answering.tryAcquire(MOST_AT_ONCE, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
        try {
            end.run();
        } finally {
            if (answered) {
                answering.release(MOST_AT_ONCE);
            }
        }
    }

    /** The connection is open. It may be closed at once. If it was upgraded to a stream, the client side writes to it. */
    public void opened(FrameConnections.Connection connection) {
        if (streams != null && connection instanceof StreamOutput output) {
            streams.opened(upgrade, output);
        }
        connections.opened(upgrade, connection);
    }

    /** The connection is closed. */
    public void closed(FrameConnections.Connection connection) {
        connections.closed(upgrade, connection);
        if (streams != null && connection instanceof StreamOutput output) {
            streams.closed(output);
        }
    }

    /**
     * Answers a request.
     *
     * @param answer told it once, perhaps later and by another thread
     * @return false if the connection is to be closed instead
     */
    boolean answer(Frame request, Consumer<Frame> answer) {
        RequestIdentity identity = upgrade.withCounter(request.counter());
        if (!messages.inbound().isRunning()
                || !messages.inbound().isMember(identity.sender())
                || messages.inbound().answersWithLog(identity.sender(), identity.lane())
                || !areCertificatesCurrent()
                || (signer != null && !signer.isRequestSigned(identity, request.body(), request.signature()))) {
            return false;
        }
        try {
            if (introduced) {
                messages.answerMessages(identity, this, request.body(), body -> answer.accept(signed(identity, body)));
            } else {
                answer.accept(signed(identity, hello(identity, request)));
            }
            return true;
        } catch (RefusedException | MalformedBodyException refused) {
            logger.debug("A connection of node {} ends: {}", identity.sender(), refused.getMessage());
            return false;
        } catch (RuntimeException unexpected) {
            if (messages.inbound().isRunning()) {
                logger.error("A request of node {} failed", identity.sender(), unexpected);
            }
            return false;
        }
    }

    private Frame signed(RequestIdentity identity, byte[] body) {
        String signature = signer == null ? "" : signer.signAnswer(identity, 200, "", ownUrl, body);
        return new Frame(identity.counter(), signature, body);
    }

    /** The first request is a whole batch: it says what holds for all that follow. */
    private byte[] hello(RequestIdentity identity, Frame request) throws RefusedException, MalformedBodyException {
        messages.read(identity, request.body());
        introduced = true;
        return new byte[0];
    }

    /** Others may not be trusted any more, and those of the peer may have expired: a new connection shows them anew. */
    private boolean areCertificatesCurrent() {
        return tls == null
                || (Objects.equals(tls.present(), material) && System.nanoTime() - began < CERTIFICATES_AGE.toNanos());
    }
}
