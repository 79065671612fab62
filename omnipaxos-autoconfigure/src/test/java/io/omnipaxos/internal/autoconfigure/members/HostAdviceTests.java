package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mockStatic;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.internal.autoconfigure.validation.TemporaryDirectory;
import io.omnipaxos.internal.http.protocol.BaseUrl;
import io.omnipaxos.internal.spring.binding.PodName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;

/** Follows the advice that depends on the host. Its names are stubbed, because all nodes run on loopback. */
@Tag("long")
class HostAdviceTests extends AdviceScenarios {

    @Test
    void hostNameHasNoOrdinal() {
        createCluster(MEMBER, 1, 2, 3);
        try (MockedStatic<PodName> names = mockStatic(PodName.class, CALLS_REAL_METHODS)) {
            names.when(PodName::hostName).thenReturn("orders");

            cause(3, "-pid pid-from-hostname=true", "ends in an ordinal", "set omnipaxos.pid instead");
            app(3).start("-pid-from-hostname pid=3");
        }

        assertOneCluster();
    }

    @Test
    void nodeInTheTemporaryDirectoryGetsRemotePeers() throws IOException {
        createCluster(SECRET, 1);
        Path persistent = app(4).directory;
        try (MockedStatic<BaseUrl> urls = mockStatic(BaseUrl.class, CALLS_REAL_METHODS);
                MockedStatic<TemporaryDirectory> temporary = mockStatic(TemporaryDirectory.class)) {
            urls.when(() -> BaseUrl.isLoopback(anyString())).thenReturn(false);
            temporary.when(() -> TemporaryDirectory.contains(app(1).directory)).thenReturn(true);

            cause(
                    1,
                    MEMBER,
                    "there are peers on other hosts",
                    "to a persistent directory",
                    "move its files there first",
                    "Only in tests");
            app(1).useDirectory(Files.move(app(1).directory, persistent));
            start(MEMBER + SECRET, 1, 2, 3);
        }

        assertOneCluster();
    }

    @ParameterizedTest
    @ValueSource(strings = {"peers.1=@0 peers.2=@1 peers.3=@2", "cluster-size=3"})
    void statefulSetIsCopied(String ownPeers, @TempDir Path volumes) {
        createCluster(SECRET + "cluster-size=3", 0, 1, 2);
        Pod copy = new Pod("app", "app-peers", "green", "app-0.app-peers.green.svc.localhost");
        List<Integer> ports = FreePorts.find(3);
        List<Machine> copies = IntStream.range(0, 3)
                .mapToObj(number -> new Machine(number, volumes, ports).set(SECRET + "pid-from-hostname=true"))
                .toList();
        try (MockedStatic<PodName> names = mockStatic(PodName.class, CALLS_REAL_METHODS);
                MockedStatic<Pod> pods = mockStatic(Pod.class)) {
            names.when(PodName::hostName).thenReturn("app-0");
            pods.when(() -> Pod.named("app-0")).thenReturn(Optional.of(copy));

            cause(
                    3,
                    SECRET
                            + "pid-from-hostname=true peers.1=http://app-0.app-peers.shop.svc.localhost peers.2=@1 peers.3=@2",
                    "a pod of another StatefulSet",
                    "update the original",
                    "Only for a second cluster");
            start("", 2, 1, 0);
            assertOneCluster();

            for (int ordinal = 0; ordinal < 3; ordinal++) {
                names.when(PodName::hostName).thenReturn("app-" + ordinal);
                copies.get(ordinal).start(ownPeers);
            }
            await().until(() -> copies.stream().anyMatch(Machine::isLeader));
            await().ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(copies.get(0).orders().get("first")).isEmpty());
            assertOneCluster();
        } finally {
            copies.forEach(Machine::stop);
        }
    }
}
