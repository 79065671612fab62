package io.omnipaxos.internal.http.client;

import io.omnipaxos.http.Nodes;
import io.omnipaxos.internal.http.protocol.Lane;
import io.omnipaxos.internal.http.stream.ReversedStreams;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/** Forwards connections to a node, and can change the frames that the node sends on the stream of its log lane. */
final class StreamTap implements AutoCloseable {

    /** The heads of the requests for streams. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    /** Applied once, in place of forwarding a frame. */
    final AtomicReference<Fault> fault = new AtomicReference<>();

    final CountDownLatch closedByReceiver = new CountDownLatch(1);

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Socket> requestSockets = new CopyOnWriteArrayList<>();
    private final Map<Socket, String> streamSockets = new ConcurrentHashMap<>();
    private final Set<String> brokenLanes = ConcurrentHashMap.newKeySet();
    private final int target;
    private volatile boolean onlyStreams;
    private volatile int faultyPort;

    interface Fault {
        void inject(byte[] frame, DataInputStream from, Socket to) throws IOException;
    }

    StreamTap(int target) throws IOException {
        this.target = target;
        Nodes.THREADS.execute(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    /** Closes the open and future connections that carry requests instead of a stream. */
    void forwardOnlyStreams() throws IOException {
        onlyStreams = true;
        for (Socket socket : requestSockets) {
            socket.close();
        }
    }

    /** Ends and refuses the stream of a lane, or admits it again. */
    void setBroken(Lane lane, boolean broken) throws IOException {
        String header = "Lane: " + lane.wireName();
        if (!broken) {
            brokenLanes.remove(header);
            return;
        }
        brokenLanes.add(header);
        for (var stream : streamSockets.entrySet()) {
            if (stream.getValue().contains(header)) {
                stream.getKey().close();
            }
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                Nodes.THREADS.execute(() -> forward(client));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void forward(Socket client) {
        try (client;
                Socket node = new Socket(InetAddress.getLoopbackAddress(), target)) {
            client.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            String head = head(client.getInputStream());
            boolean stream = head.contains(ReversedStreams.PROTOCOL);
            if (stream) {
                requests.add(head);
                streamSockets.put(client, head);
                if (brokenLanes.stream().anyMatch(head::contains)) {
                    return;
                }
            } else {
                requestSockets.add(client);
                if (onlyStreams) {
                    return;
                }
            }
            node.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
            Nodes.THREADS.execute(() -> respond(node, client, stream && head.contains("Lane: log")));
            client.getInputStream().transferTo(node.getOutputStream());
        } catch (IOException closed) {
            // By either side.
        }
        if (client.getPort() == faultyPort) {
            closedByReceiver.countDown();
        }
    }

    private void respond(Socket node, Socket client, boolean framed) {
        try (client) {
            DataInputStream in = new DataInputStream(node.getInputStream());
            OutputStream out = client.getOutputStream();
            String head = head(in);
            out.write(head.getBytes(StandardCharsets.ISO_8859_1));
            while (framed && head.startsWith("HTTP/1.1 101")) {
                byte[] frame = frame(in);
                Fault next = fault.getAndSet(null);
                if (next == null) {
                    out.write(frame);
                } else {
                    faultyPort = client.getPort();
                    next.inject(frame, in, client);
                }
            }
            in.transferTo(out);
        } catch (IOException closed) {
            // By either side.
        }
    }

    static byte[] frame(DataInputStream in) throws IOException {
        int length = in.readInt();
        return ByteBuffer.allocate(Integer.BYTES + length)
                .putInt(length)
                .put(in.readNBytes(length))
                .array();
    }

    static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) new DataInputStream(in).readUnsignedByte());
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
