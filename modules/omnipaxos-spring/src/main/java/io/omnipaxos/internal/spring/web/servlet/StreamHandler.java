package io.omnipaxos.internal.spring.web.servlet;

import io.omnipaxos.internal.http.server.StreamUpgrade;
import io.omnipaxos.internal.http.stream.StreamOutput;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletOutputStream;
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
 * The application's end of a connection on which a peer receives. It writes in blocking mode, because a non-blocking write needs
 * one of the web server's threads to continue after the socket was full.
 */
public final class StreamHandler implements HttpUpgradeHandler {

    private static final Logger logger = LoggerFactory.getLogger(StreamHandler.class);

    private @Nullable StreamUpgrade exchange;
    private @Nullable HttpServletRequest request;
    private @Nullable Output output;

    /** Called by the web server. */
    public StreamHandler() {}

    public void serve(StreamUpgrade peer, HttpServletRequest upgrade) {
        exchange = peer;
        request = upgrade;
    }

    @Override
    public void init(WebConnection connection) {
        liftTimeout(request);
        request = null;
        output = new Output(connection, Objects.requireNonNull(exchange));
        output.begin();
    }

    /** Jetty treats an upgraded connection as a request without a response, and would end it after half a minute. */
    public static void liftTimeout(@Nullable HttpServletRequest upgrade) {
        try {
            if (upgrade != null && upgrade.isAsyncStarted()) {
                upgrade.getAsyncContext().setTimeout(0);
            }
        } catch (IllegalStateException over) {
            logger.trace("The request that upgraded a connection has ended", over);
        }
    }

    @Override
    public void destroy() {
        if (output != null) {
            output.close();
        }
    }

    private static final class Output implements StreamOutput, ReadListener, WriteListener {

        private final WebConnection connection;
        private final StreamUpgrade peer;

        private volatile long lastUsed = System.nanoTime();
        private boolean writing;
        private boolean ended;

        private Output(WebConnection connection, StreamUpgrade peer) {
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
        public void write(byte[] frame) throws IOException {
            synchronized (this) {
                if (ended) {
                    throw new IOException("the connection is closed");
                }
                writing = true;
            }
            try {
                ServletOutputStream out = connection.getOutputStream();
                out.write(frame);
                out.flush();
                lastUsed = System.nanoTime();
            } finally {
                boolean closes;
                synchronized (this) {
                    writing = false;
                    closes = ended;
                }
                if (closes) {
                    askToClose();
                }
            }
        }

        @Override
        public long lastUsed() {
            return lastUsed;
        }

        /** A write in progress closes the connection when it returns, because the server would wait for it. */
        @Override
        public void close() {
            boolean closes;
            synchronized (this) {
                closes = !ended && !writing;
                ended = true;
            }
            peer.closed(this);
            if (closes) {
                askToClose();
            }
        }

        /** Tomcat closes a connection only on its own threads, so the server is asked to call {@link #onWritePossible}. */
        private void askToClose() {
            try {
                connection.getOutputStream().setWriteListener(this);
            } catch (IOException | RuntimeException alreadyGone) {
                closeNow();
            }
        }

        @Override
        public void onWritePossible() {
            closeNow();
        }

        /** The peer sends nothing on this connection. */
        @Override
        public void onDataAvailable() {
            onAllDataRead();
        }

        @Override
        public void onError(Throwable failure) {
            logger.trace("A stream to a peer ends", failure);
            onAllDataRead();
        }

        @Override
        public void onAllDataRead() {
            boolean closes;
            synchronized (this) {
                ended = true;
                closes = !writing;
            }
            peer.closed(this);
            if (closes) {
                closeNow();
            }
        }

        private void closeNow() {
            try {
                connection.close();
            } catch (Exception alreadyGone) {
                logger.trace("A stream to a peer was closed already", alreadyGone);
            }
        }
    }
}
