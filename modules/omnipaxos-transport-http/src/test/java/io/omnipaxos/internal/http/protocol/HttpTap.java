package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.http.Nodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Stands between a node and its peer, and keeps what they send as it is on the wire. Like a proxy it does not pass on what is
 * meant for one connection.
 */
final class HttpTap implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int target;
    private final List<Exchange> exchanges = new CopyOnWriteArrayList<>();

    /**
     * Passes on what comes.
     *
     * @param target a port of this host
     */
    HttpTap(int target) throws IOException {
        this.target = target;
        Nodes.THREADS.execute(this::accept);
    }

    /** A request and its answer. */
    record Exchange(Part request, Part answer) {}

    /**
     * A request or an answer.
     *
     * @param first its first line
     * @param headers by name, in any case
     */
    record Part(String first, Map<String, String> headers, byte[] body) {}

    int port() {
        return server.getLocalPort();
    }

    List<Exchange> exchanges() {
        return List.copyOf(exchanges);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Nodes.THREADS.execute(() -> pass(client));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void pass(Socket client) {
        try (client;
                Socket peer = new Socket(InetAddress.getLoopbackAddress(), target)) {
            while (true) {
                Read request = read(client);
                request.write(peer);
                Read answer = read(peer);
                // Before the client has it: the test may look as soon as it is answered.
                exchanges.add(new Exchange(request.part(), answer.part()));
                answer.write(client);
            }
        } catch (IOException closed) {
            // By either side.
        }
    }

    private record Read(byte[] head, Part part) {

        void write(Socket to) throws IOException {
            to.getOutputStream().write(head);
            to.getOutputStream().write(part.body());
            to.getOutputStream().flush();
        }
    }

    private static Read read(Socket from) throws IOException {
        InputStream source = from.getInputStream();
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        while (!head.toString(StandardCharsets.ISO_8859_1).endsWith("\r\n\r\n")) {
            int next = source.read();
            if (next < 0) {
                throw new IOException("closed");
            }
            head.write(next);
        }
        List<String> lines = head.toString(StandardCharsets.ISO_8859_1).lines().toList();
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        lines.stream().skip(1).filter(line -> !line.isEmpty()).forEach(line -> {
            String[] parts = line.split(": *", 2);
            headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        });
        byte[] body = source.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
        byte[] passed = head.toString(StandardCharsets.ISO_8859_1)
                .replaceAll("(?im)^(upgrade|connection):.*\r\n", "")
                .getBytes(StandardCharsets.ISO_8859_1);
        return new Read(passed, new Part(lines.get(0), headers, body));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
