package io.omnipaxos.internal.http.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.Nodes;
import io.omnipaxos.http.Nodes.Inbox;
import io.omnipaxos.http.server.PeerServer;
import io.omnipaxos.internal.http.authentication.MessageSigner;
import io.omnipaxos.internal.http.client.MembersClient;
import io.omnipaxos.internal.http.client.PeerFailure;
import io.omnipaxos.internal.http.protocol.HttpTap.Exchange;
import io.omnipaxos.internal.http.protocol.HttpTap.Part;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Requests and answers between two nodes of the last release, as they were on the wire. Never change them: nodes of that release
 * send and expect them as long as somebody runs it. {@link #main} records those of the present version.
 */
@Timeout(120)
@Tag("component")
class RecordedExchangesTest {

    private static final String SECRET = "the secret of the recorded exchanges";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** What differs each time. */
    private static final Set<String> RANDOM =
            Set.of("omnipaxos-boot", "omnipaxos-invitation", "omnipaxos-session", "omnipaxos-signature");

    private final Path file =
            Path.of("src", "test", "resources", "recorded", Releases.last(), "wire-1", "exchanges.txt");

    /** There may be more headers now: nodes of the release pass over what they do not know. */
    @Test
    void nodesSendWhatTheySentBefore() throws Exception {
        List<String> now =
                exchanges().stream().map(RecordedExchangesTest::formOf).toList();
        List<String> before =
                recorded().stream().map(RecordedExchangesTest::formOf).toList();

        assertThat(now).hasSameSizeAs(before);
        for (int i = 0; i < before.size(); i++) {
            assertThat(now.get(i).lines())
                    .as("exchange %d", i + 1)
                    .containsAll(before.get(i).lines().toList());
        }
    }

    @Test
    void signaturesAreMadeAsBefore() throws Exception {
        MessageSigner signer = new MessageSigner(SECRET);
        int signed = 0;
        for (Exchange exchange : recorded()) {
            Part request = exchange.request();
            Part answer = exchange.answer();
            if (request.headers().containsKey(PeerHeaders.SIGNATURE)) {
                RequestIdentity identity = RequestIdentity.of(
                        request.headers()::get, request.headers().containsKey(PeerHeaders.RECEIVER));
                int status = Integer.parseInt(answer.first().split(" ")[1]);

                assertThat(signer.signRequest(identity, request.body()))
                        .isEqualTo(request.headers().get(PeerHeaders.SIGNATURE));
                assertThat(signer.signAnswer(
                                identity,
                                status,
                                answer.headers().getOrDefault(PeerHeaders.SESSION, ""),
                                answer.headers().getOrDefault(PeerHeaders.ADVERTISED_URL, ""),
                                answer.body()))
                        .isEqualTo(answer.headers().get(PeerHeaders.SIGNATURE));
                signed++;
            }
        }
        assertThat(signed).isEqualTo(6);
    }

    /** What counts of it, without what differs each time and what is up to the HTTP client and server. */
    private static String formOf(Exchange exchange) {
        return "> " + formOf(exchange.request(), "> ") + "\n< "
                + formOf(exchange.answer(), "< ").replaceFirst("(HTTP/1.1 \\d+).*", "$1");
    }

    private static String formOf(Part part, String margin) {
        return part.first() + "\n"
                + part.headers().entrySet().stream()
                        .filter(header -> header.getKey().startsWith("omnipaxos-")
                                || header.getKey().equals("content-type"))
                        .map(header -> margin + header.getKey() + ": "
                                + (RANDOM.contains(header.getKey()) ? "…" : header.getValue()))
                        .collect(Collectors.joining("\n"));
    }

    /** Node 2 sends to node 1 with and without a secret, and node 4 asks it who the members are. */
    private static List<Exchange> exchanges() throws Exception {
        List<Exchange> all = new ArrayList<>(exchanges(SECRET));
        all.addAll(exchanges(null));
        return all;
    }

    private static List<Exchange> exchanges(String secret) throws Exception {
        HttpTransport one = transport(1, secret, 0);
        try (PeerServer server = new PeerServer(one, 0)) {
            server.open();
            one.start(new Inbox());
            try (HttpTap tap = new HttpTap(server.port())) {
                HttpTransport two = transport(2, secret, tap.port());
                two.start(new Inbox());
                // One after the other, each with its answer.
                two.send(List.of(Nodes.heartbeat(2, 1, 7)));
                await().atMost(PATIENCE).until(() -> two.messages().sent() == 1);
                two.send(List.of(Nodes.entries(2, 1, 1, 5)));
                await().atMost(PATIENCE).until(() -> two.messages().sent() == 2);
                two.close();
                URI address = URI.create("http://127.0.0.1:" + tap.port());
                try (MembersClient joining = new MembersClient(Nodes.patient(Nodes.settings(4, secret)))) {
                    joining.ask(address);
                }
                try (MembersClient stranger = new MembersClient(Nodes.patient(Nodes.settings(4, null, "elsewhere")))) {
                    assertThatExceptionOfType(PeerFailure.class).isThrownBy(() -> stranger.ask(address));
                }
                return tap.exchanges();
            }
        } finally {
            one.close();
        }
    }

    private static HttpTransport transport(long pid, String secret, int peersPort) {
        HttpTransport transport = new HttpTransport(
                Nodes.patient(Nodes.settings(pid, secret)),
                peer -> peersPort == 0 ? null : URI.create("http://127.0.0.1:" + peersPort),
                URI.create("http://node-" + pid + ".example"));
        transport.members(Nodes.members(1L, 2L));
        return transport;
    }

    private List<Exchange> recorded() throws Exception {
        List<Exchange> exchanges = new ArrayList<>();
        for (String text : Files.readString(file).split("\n\n")) {
            String[] parts = text.split("\n(?=HTTP/)", 2);
            exchanges.add(new Exchange(parse(parts[0]), parse(parts[1])));
        }
        return exchanges;
    }

    private static Part parse(String text) {
        List<String> lines = text.strip().lines().toList();
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line : lines.subList(1, lines.size() - 1)) {
            String[] parts = line.split(": ", 2);
            headers.put(parts[0], parts[1]);
        }
        return new Part(lines.get(0), headers, HexFormat.of().parseHex(lines.get(lines.size() - 1)));
    }

    private static String textOf(Part part) {
        StringBuilder text = new StringBuilder(part.first()).append('\n');
        part.headers().forEach((name, value) -> text.append(name + ": " + value + "\n"));
        return text + HexFormat.of().formatHex(part.body());
    }

    /** Records the exchanges of the present version in a new file, the argument. */
    public static void main(String[] arguments) throws Exception {
        Files.writeString(
                Path.of(arguments[0]),
                exchanges().stream()
                                .map(exchange -> textOf(exchange.request()) + "\n" + textOf(exchange.answer()))
                                .collect(Collectors.joining("\n\n"))
                        + "\n");
        System.exit(0);
    }
}
