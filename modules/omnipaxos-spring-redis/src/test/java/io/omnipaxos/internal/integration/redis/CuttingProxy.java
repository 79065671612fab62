package io.omnipaxos.internal.integration.redis;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;

/** Stands between a client and Redis, and can break a connection after a command was run and before its answer arrives. */
public final class CuttingProxy implements AutoCloseable {

    private final int target;
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicBoolean cut = new AtomicBoolean();

    public CuttingProxy(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public void cutBeforeNextAnswer() {
        cut.set(true);
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            try {
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                start(() -> copy(client, server, false));
                start(() -> copy(server, client, true));
            } catch (IOException serverIsAway) {
                client.close();
            }
        }
    }

    private void copy(Socket from, Socket to, boolean areAnswers) throws IOException {
        byte[] buffer = new byte[8192];
        try (from;
                to) {
            InputStream source = from.getInputStream();
            OutputStream sink = to.getOutputStream();
            for (int read = source.read(buffer); read > 0; read = source.read(buffer)) {
                if (areAnswers && cut.compareAndSet(true, false)) {
                    return;
                }
                sink.write(buffer, 0, read);
            }
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // One end is gone, and the connection with it.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** Takes no more connections; those that are open end with their clients. */
    @Override
    public void close() throws IOException {
        listener.close();
    }
}
