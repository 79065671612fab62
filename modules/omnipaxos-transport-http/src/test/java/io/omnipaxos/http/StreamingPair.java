package io.omnipaxos.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.omnipaxos.http.Nodes.Inbox;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.message.Envelope;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/** The transports of nodes 1 and 2, and whether their reversed streams are active. The test provides their servers. */
public final class StreamingPair extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    public static final Duration PATIENCE = Duration.ofSeconds(30);

    public final Map<Long, URI> addresses = new ConcurrentHashMap<>();

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.omnipaxos.internal.http.client.PeerStreams");
    private final Map<Long, HttpTransport> transports = new ConcurrentHashMap<>();
    private final Map<Long, Inbox> inboxes = new ConcurrentHashMap<>();
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final AtomicLong numbers = new AtomicLong();

    public StreamingPair() {
        start();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getFormattedMessage().endsWith("active")) {
            changes.add(event.getFormattedMessage());
        }
    }

    /** Starts a node, after ending its previous transport. */
    public HttpTransport start(HttpTransportSettings settings) {
        HttpTransport transport = Nodes.transport(settings, addresses::get);
        HttpTransport previous = transports.put(settings.pid(), transport);
        if (previous != null) {
            previous.close();
        }
        inboxes.put(settings.pid(), new Inbox());
        transport.start(inbox(settings.pid()));
        return transport;
    }

    public HttpTransport node(long pid) {
        return transports.get(pid);
    }

    public Inbox inbox(long pid) {
        return inboxes.get(pid);
    }

    /** Returns the changes between active and inactive streams on a node. */
    public List<String> changes(long pid) {
        return changes.stream()
                .filter(change -> change.startsWith("The streams of node " + pid))
                .map(change -> change.substring(change.lastIndexOf(' ') + 1))
                .toList();
    }

    public boolean isStreaming(long pid) {
        return changes(pid).size() % 2 == 1;
    }

    /** Sends heartbeats, as an election does, until both nodes use the streams. */
    public void awaitStreams() {
        await().atMost(PATIENCE).until(() -> {
            sendHeartbeats();
            return isStreaming(1) && isStreaming(2);
        });
    }

    public void sendHeartbeats() {
        node(1).send(List.of(Nodes.heartbeat(1, 2, numbers.incrementAndGet())));
        node(2).send(List.of(Nodes.heartbeat(2, 1, numbers.incrementAndGet())));
    }

    public List<Envelope> sendEntries(long from, int count, int bytes) {
        List<Envelope> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sent.add(Nodes.entries(from, 3 - from, numbers.incrementAndGet(), bytes));
            node(from).send(List.of(sent.get(i)));
        }
        return sent;
    }

    /** Waits for the messages, which may be repeated, but must first arrive in their order. */
    public void assertArrive(List<Envelope> sent) throws InterruptedException {
        List<Envelope> arrived = new ArrayList<>();
        while (!arrived.containsAll(sent)) {
            Envelope next = inbox(sent.get(0).to()).next();
            if (sent.contains(next) && !arrived.contains(next)) {
                arrived.add(next);
            }
        }
        assertThat(arrived).isEqualTo(sent);
    }

    public void assertBothLanesWork() throws InterruptedException {
        for (long from = 1; from <= 2; from++) {
            assertArrive(sendEntries(from, 5, 100));
            Envelope heartbeat = Nodes.heartbeat(from, 3 - from, numbers.incrementAndGet());
            // Repeated, because it can travel with a response whose connection is lost.
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .atMost(PATIENCE)
                    .until(() -> {
                        node(heartbeat.from()).send(List.of(heartbeat));
                        return inbox(heartbeat.to()).received.contains(heartbeat);
                    });
        }
    }

    public boolean reaches(long from) {
        return node(from).connections().get(3 - from).reachable();
    }

    @Override
    public void close() {
        transports.values().forEach(HttpTransport::close);
        logger.detachAppender(this);
        logger.setLevel(null);
    }
}
