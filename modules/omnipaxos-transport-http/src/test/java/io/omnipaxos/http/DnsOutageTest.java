package io.omnipaxos.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.http.Nodes.Inbox;
import io.omnipaxos.http.server.PeerServer;
import io.omnipaxos.internal.http.connection.HostLookup;
import io.omnipaxos.message.Envelope;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Node 1 has to reconnect to node 2 while name resolution does not work. */
@Timeout(60)
@Tag("component")
class DnsOutageTest {

    private final HttpTransport two = Nodes.transport(Nodes.patient(Nodes.settings(2, null)), pid -> null);
    private final Inbox inbox = new Inbox();
    private final Semaphore dnsResponses = new Semaphore(0);
    private final AtomicInteger hangingLookups = new AtomicInteger();
    private volatile HostLookup dns = host -> InetAddress.getAllByName("127.0.0.1");
    private volatile URI url;
    private final HttpTransport one =
            new HttpTransport(Nodes.settings(1, null), pid -> url, null, host -> dns.resolve(host));
    private PeerServer server;

    @BeforeEach
    void connect() throws Exception {
        two.start(inbox);
        listenOn("127.0.0.1");
        one.members(Nodes.members(1L, 2L));
        one.start(new Inbox());
        assertDelivered(Nodes.heartbeat(1, 2, 1));
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
        server.close();
        dnsResponses.release(100);
    }

    @Test
    void bothLanesUseTheLastAddressWhenLookupsFail() throws Exception {
        dns = host -> {
            throw new UnknownHostException(host);
        };

        listenOn("127.0.0.1");

        assertDelivered(Nodes.heartbeat(1, 2, 2));
        assertDelivered(Nodes.entries(1, 2, 1, 10));
    }

    @Test
    void usesTheLastAddressWhenLookupsHang() throws Exception {
        dns = host -> {
            hangingLookups.incrementAndGet();
            dnsResponses.acquireUninterruptibly();
            throw new UnknownHostException(host);
        };

        for (int round = 2; round < 5; round++) {
            listenOn("127.0.0.1");
            assertDelivered(Nodes.heartbeat(1, 2, round));
        }

        assertThat(hangingLookups).hasValue(1);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "others have one loopback address")
    void usesTheResultOfASlowLookupForTheNextConnection() throws Exception {
        dns = host -> {
            dnsResponses.acquireUninterruptibly();
            return InetAddress.getAllByName("127.0.0.2");
        };
        listenOn("127.0.0.1");
        assertDelivered(Nodes.heartbeat(1, 2, 2));

        dnsResponses.release();
        listenOn("127.0.0.2");

        assertDelivered(Nodes.heartbeat(1, 2, 3));
    }

    private void listenOn(String address) throws UnknownHostException {
        PeerServer previous = server;
        server = new PeerServer(two, 0, InetAddress.getByName(address));
        server.open();
        url = URI.create("http://node-2.test:" + server.port());
        if (previous != null) {
            previous.close();
        }
    }

    private void assertDelivered(Envelope envelope) {
        await().until(() -> {
            one.send(List.of(envelope));
            return inbox.received.contains(envelope);
        });
    }
}
