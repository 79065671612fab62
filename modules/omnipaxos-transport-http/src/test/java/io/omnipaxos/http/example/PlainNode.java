package io.omnipaxos.http.example;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.http.HttpTransport;
import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.http.server.PeerServer;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.file.FileStorage;
import io.omnipaxos.storage.file.FileStorageSettings;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Arguments: this node's pid, its data directory, and the URLs of nodes 1, 2 and 3. */
class PlainNode {

    public static void main(String[] args) throws Exception {
        long pid = Long.parseLong(args[0]);
        var urls = Map.of(1L, URI.create(args[2]), 2L, URI.create(args[3]), 3L, URI.create(args[4]));
        var settings = NodeSettings.defaults("example", pid, ClusterConfiguration.majority(1, List.of(1L, 2L, 3L)));
        var files = FileStorageSettings.of(Path.of(args[1]), settings.clusterId(), pid);
        var security = PeerSecurity.sharedSecret(Objects.requireNonNull(System.getenv("SECRET"), "set SECRET"));
        var transport = new HttpTransport(HttpTransportSettings.of(settings, security), urls::get);
        URI own = urls.get(pid);
        var timer = Executors.newSingleThreadScheduledExecutor();

        try (var server = new PeerServer(transport, own.getPort(), InetAddress.getByName(own.getHost()));
                var node = new OmniPaxosNode(
                        settings,
                        () -> FileStorage.open(files),
                        transport,
                        StateMachine.NONE,
                        LeadershipListener.NONE)) {
            server.open();
            node.start();
            node.stand();
            timer.scheduleWithFixedDelay(() -> work(node), 0, 500, TimeUnit.MILLISECONDS)
                    .get(); // blocks until the work fails
        } finally {
            timer.shutdown();
        }
    }

    private static void work(OmniPaxosNode node) {
        try {
            node.leadership().run(token -> System.out.println("leading with token " + token));
        } catch (NotLeaderException follower) {
            System.out.println("following");
        }
    }
}
