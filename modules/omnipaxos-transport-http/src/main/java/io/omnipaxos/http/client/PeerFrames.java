package io.omnipaxos.http.client;

import io.omnipaxos.http.authentication.MessageSigner;
import io.omnipaxos.http.protocol.Frame;
import io.omnipaxos.http.protocol.FrameReader;
import io.omnipaxos.http.protocol.MalformedBodyException;
import io.omnipaxos.http.protocol.RequestIdentity;
import io.omnipaxos.spring.http.OutgoingConnection;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.jspecify.annotations.Nullable;

/**
 * Leaves HTTP on a connection to another node that is kept, if the node offers it, and exchanges {@link Frame frames} from
 * then on. Something between the two may not let them through: then it is tried ever more rarely. Used by one thread.
 */
final class PeerFrames {

    private static final Duration PAUSE = Duration.ofMinutes(1);
    private static final int MOST_DOUBLINGS = 10;

    private final int maxMessageBytes;
    private final @Nullable MessageSigner signer;
    private FrameReader reader;

    /** What the last HTTP answer said. */
    private boolean offered;

    private String peerUrl = "";

    /** Tried since one was a success. */
    private int upgrades;

    private long notBefore = System.nanoTime();

    PeerFrames(int maxMessageBytes, @Nullable MessageSigner signer) {
        this.maxMessageBytes = maxMessageBytes;
        this.signer = signer;
        this.reader = new FrameReader(maxMessageBytes);
    }

    /**
     * An HTTP answer came.
     *
     * @param upgrade the header of that name
     * @param advertisedUrl where clients reach the peer, or empty
     */
    void heard(String upgrade, String advertisedUrl) {
        offered = Frame.PROTOCOL.equals(upgrade);
        peerUrl = advertisedUrl;
    }

    /** Whether a kept connection is better upgraded before it is used again. */
    boolean mayUpgrade(OutgoingConnection kept) {
        return offered && !kept.isUpgraded() && System.nanoTime() - notBefore >= 0;
    }

    /**
     * Tries to upgrade a connection. If the peer does not, it can be used as before.
     *
     * @param request has no body, as some servers take what follows for a part of it
     * @param next gives the first frame its identity
     * @param hello what that frame brings, a whole batch without messages
     * @throws IOException if the connection can be used no more
     */
    void upgrade(
            OutgoingConnection open,
            ClassicHttpRequest request,
            Duration timeout,
            Supplier<RequestIdentity> next,
            byte[] hello)
            throws IOException {
        notBefore = System.nanoTime() + (PAUSE.toNanos() << Math.min(upgrades, MOST_DOUBLINGS));
        upgrades++;
        request.setHeader("Connection", "Upgrade");
        request.setHeader("Upgrade", Frame.PROTOCOL);
        if (open.upgrade(request, timeout)) {
            reader = new FrameReader(maxMessageBytes);
            RequestIdentity identity = next.get();
            send(open, identity, hello);
            Frame answer = null;
            while (answer == null) {
                answer = receive(open, timeout);
            }
            if (!isSigned(answer, identity)) {
                throw new IOException("the response is not signed by the peer");
            }
            upgrades = 0;
            notBefore = System.nanoTime();
        }
    }

    /** Sends a request on an upgraded connection. */
    void send(OutgoingConnection open, RequestIdentity identity, byte[] body) throws IOException {
        String signature = signer == null ? "" : signer.signRequest(identity, body);
        open.socket().getOutputStream().write(new Frame(identity.counter(), signature, body).toBytes());
    }

    /** Waits for the next answer; null if it is not there, or not all of it, after this time or before. */
    @Nullable
    Frame receive(OutgoingConnection open, Duration time) throws IOException {
        try {
            Frame frame = reader.next();
            if (frame == null) {
                Socket socket = open.socket();
                socket.setSoTimeout((int) Math.max(1, Math.min(Integer.MAX_VALUE, time.toMillis())));
                if (!reader.readFrom(socket.getInputStream())) {
                    throw new NoHttpResponseException("closed");
                }
                frame = reader.next();
            }
            if (frame != null) {
                open.keepOn();
            }
            return frame;
        } catch (SocketTimeoutException nothingYet) {
            return null;
        } catch (MalformedBodyException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** Whether an answer is signed, and as the one to this very request, if it has to be. */
    boolean isSigned(Frame answer, RequestIdentity identity) {
        return signer == null || signer.isAnswerSigned(identity, 200, "", peerUrl, answer.body(), answer.signature());
    }
}
