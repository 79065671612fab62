package io.omnipaxos.internal.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.io.CloseMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("component")
class OutgoingConnectionTest {

    private static final Duration LIMIT = Duration.ofSeconds(2);

    /** As where a host has moved and its old address is still known, or one of its networks is cut. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "others have one loopback address")
    void anAddressThatDropsEverythingDoesNotHideTheNextOne() throws IOException {
        InetAddress silent = InetAddress.getByName("127.0.0.1");
        InetAddress live = InetAddress.getByName("127.0.0.2");
        List<Socket> waiting = new ArrayList<>();
        ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
        try (ServerSocket full = new ServerSocket(0, 1, silent);
                ServerSocket server = new ServerSocket(full.getLocalPort(), 1, live);
                OutgoingConnection connection = new OutgoingConnection(
                        Origin.of(URI.create("http://node-2:" + full.getLocalPort())), Http1Config.DEFAULT, null)) {
            fill(full, waiting);
            watch.schedule(() -> connection.close(CloseMode.IMMEDIATE), LIMIT.toMillis(), TimeUnit.MILLISECONDS);

            connection.connect(host -> new InetAddress[] {silent, live}, LIMIT, () -> {
                throw new AssertionError("no TLS is wanted");
            });

            assertThat(connection.socket().getInetAddress()).isEqualTo(live);
            assertThat(server.isClosed()).isFalse();
        } finally {
            watch.shutdownNow();
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    /** Until the kernel answers no connect any more, as nobody accepts one. */
    private static void fill(ServerSocket server, List<Socket> waiting) throws IOException {
        while (true) {
            Socket socket = new Socket();
            waiting.add(socket);
            try {
                socket.connect(new InetSocketAddress(server.getInetAddress(), server.getLocalPort()), 200);
            } catch (SocketTimeoutException full) {
                return;
            }
        }
    }

    /** Applications cannot override the shaded library, and CVE-2026-54399 is reported for 5.4.2. */
    @Test
    void httpCoreHasItsSecurityFixes() {
        assertThat(Version.parse(Http1Config.class.getPackage().getImplementationVersion()))
                .isGreaterThanOrEqualTo(Version.parse("5.4.4"));
    }
}
