package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.Frame;
import io.omnipaxos.internal.http.protocol.FrameReader;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.protocol.MalformedBodyException;
import io.omnipaxos.internal.http.protocol.PeerService;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving end of a reversed stream. Its thread opens the connection and reads it until it ends. Between frames it runs the
 * lane's timers, so that they wake no other thread.
 */
final class IncomingStream implements Runnable {

    private static final Logger logger = LoggerFactory.getLogger(IncomingStream.class);

    private static final long CHECK_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    /** Half of the age at which a TLS connection expires. */
    private static final long RENEWAL_AGE = TimeUnit.MINUTES.toNanos(5);

    final Lane lane;
    final long startedAt = System.nanoTime();

    private final PeerStreams streams;
    private final PeerClient client;
    private final PeerHttp http;
    private final FrameReader reader;
    private final String peerBoot;
    private final String invitation;
    private volatile boolean certificatesRenewed;

    IncomingStream(PeerStreams streams, Lane lane, PeerClient client, int maxBytes, String boot, String invitation) {
        this.streams = streams;
        this.lane = lane;
        this.client = client;
        this.http = client.newHttp();
        this.reader = new FrameReader(maxBytes);
        this.peerBoot = boot;
        this.invitation = invitation;
    }

    @Override
    public void run() {
        try (http) {
            URI address = client.address(PeerService.FRAMES);
            RequestIdentity request = client.next();
            read(http.openStream(address, request, invitation), address, client.incomingCodec(request, peerBoot));
        } catch (IOException | PeerFailure | MalformedBodyException ended) {
            logger.debug("The {} stream of {} ends: {}", lane.wireName(), streams, ended.toString());
        } finally {
            streams.ended(this);
        }
    }

    private void read(InputStream in, URI address, StreamCodec codec)
            throws IOException, PeerFailure, MalformedBodyException {
        long position = 0;
        boolean opened = false;
        long checkedAt = System.nanoTime();
        while (true) {
            long wait = opened ? streams.runTimers(this, address) : CHECK_INTERVAL;
            Frame frame = receive(in, wait);
            if (http.checkStream(frame != null)) {
                certificatesRenewed = true;
            }
            for (; frame != null; frame = reader.next()) {
                if (opened) {
                    Batch batch = codec.decode(++position, frame);
                    streams.received(this, position, frame, batch);
                } else {
                    position = codec.decodeFirst(frame);
                    opened = true;
                    streams.opened(this, position);
                }
            }
            if (System.nanoTime() - checkedAt >= CHECK_INTERVAL) {
                checkedAt = System.nanoTime();
                if (!address.equals(client.address(PeerService.FRAMES))) {
                    throw new IOException("the peer's address has changed");
                }
            }
        }
    }

    private @Nullable Frame receive(InputStream in, long nanos) throws IOException, MalformedBodyException {
        http.setReadTimeout(Duration.ofNanos(nanos).plusMillis(1));
        try {
            if (!reader.readFrom(in)) {
                throw new IOException("the peer has closed it");
            }
            return reader.next();
        } catch (SocketTimeoutException nothingYet) {
            return null;
        }
    }

    boolean needsRenewal() {
        return certificatesRenewed || System.nanoTime() - startedAt > RENEWAL_AGE;
    }

    /** Ends the connection and the thread. Called on any thread. */
    void close() {
        http.close();
    }
}
