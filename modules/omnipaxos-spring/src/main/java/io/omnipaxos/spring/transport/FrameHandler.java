package io.omnipaxos.spring.transport;

import io.omnipaxos.http.server.FrameConnections;
import io.omnipaxos.http.server.FrameExchange;
import io.omnipaxos.internal.servlet.StreamHandler;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpUpgradeHandler;
import jakarta.servlet.http.WebConnection;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a connection of the application's port that a peer has upgraded. A thread of the web server is busy with it only
 * while a request is handled. Made by the web server, one for each connection.
 */
public final class FrameHandler implements HttpUpgradeHandler {

    private static final Logger logger = LoggerFactory.getLogger(FrameHandler.class);

    private @Nullable FrameExchange exchange;
    private @Nullable HttpServletRequest request;
    private @Nullable Requests requests;

    /** Called by the web server, before everything else. */
    public FrameHandler() {}

    /**
     * Says who is to be served.
     *
     * @param upgrade the request that upgrades the connection
     */
    void serve(FrameExchange peer, HttpServletRequest upgrade) {
        exchange = peer;
        request = upgrade;
    }

    @Override
    public void init(WebConnection connection) {
        StreamHandler.liftTimeout(request);
        request = null;
        requests = new Requests(connection, Objects.requireNonNull(exchange));
        requests.begin();
    }

    @Override
    public void destroy() {
        if (requests != null) {
            requests.forget();
        }
    }

    private static final class Requests implements ReadListener, WriteListener, FrameConnections.Connection {

        private final WebConnection connection;
        private final FrameExchange peer;

        private volatile long lastUsed = System.nanoTime();
        private volatile boolean ended;

        private Requests(WebConnection connection, FrameExchange peer) {
            this.connection = connection;
            this.peer = peer;
        }

        private void begin() {
            try {
                connection.getInputStream().setReadListener(this);
                peer.opened(this);
            } catch (IOException | RuntimeException gone) {
                onError(gone);
            }
        }

        @Override
        public void onDataAvailable() throws IOException {
            ServletInputStream in = connection.getInputStream();
            while (!ended && in.isReady()) {
                if (peer.serve(in, connection.getOutputStream()) == FrameExchange.END) {
                    ended = true;
                }
                lastUsed = System.nanoTime();
            }
            if (ended) {
                peer.afterAnswers(this::closeNow);
            }
        }

        @Override
        public void onAllDataRead() {
            closeNow();
        }

        @Override
        public void onError(Throwable failure) {
            logger.trace("A connection of a peer ends", failure);
            closeNow();
        }

        /** Called on threads of the web server only. */
        private void closeNow() {
            ended = true;
            forget();
            try {
                connection.close();
            } catch (Exception alreadyGone) {
                logger.trace("A connection of a peer was closed already", alreadyGone);
            }
        }

        private void forget() {
            peer.closed(this);
        }

        @Override
        public long lastUsed() {
            return lastUsed;
        }

        /**
         * On a thread that is not its own, Tomcat only notes that a connection is to be closed: it does so when the peer sends
         * something. So the server is asked to call {@link #onWritePossible}, and the connection is closed there. An answer
         * that is under way leaves before.
         */
        @Override
        public void close() {
            ended = true;
            forget();
            peer.afterAnswers(this::askToClose);
        }

        private void askToClose() {
            try {
                connection.getOutputStream().setWriteListener(this);
            } catch (IOException | RuntimeException alreadyGone) {
                logger.trace("A connection of a peer was closed already", alreadyGone);
            }
        }

        @Override
        public void onWritePossible() {
            closeNow();
        }
    }
}
