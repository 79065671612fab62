package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.file.FileStorage;
import io.omnipaxos.storage.file.FileStorageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.mock.env.MockEnvironment;

class PeerPatternTests {

    private static final String HOSTS = """
            # Kubernetes-managed hosts file.
            127.0.0.1\tlocalhost
            10.1.2.3\tapp-1.app-peers.shop.svc.cluster.local\tapp-1
            10.1.2.4\t3d-1.3d-peers.shop.svc.cluster.local\t3d-1
            """;

    @TempDir
    private Path directory;

    private GenericApplicationContext context;

    @Test
    void aPodNeedsOnlyTheSize() {
        assertThat(derive("app-1", "cluster-size=3"))
                .containsExactlyInAnyOrder(
                        "pid=2",
                        "peers.1=http://app-0.app-peers:7400",
                        "peers.2=http://app-1.app-peers:7400",
                        "peers.3=http://app-2.app-peers:7400",
                        "transport.port=7400",
                        "advertised-url=http://app-1.app-peers.shop.svc.cluster.local:8080",
                        "cluster-id=app-shop",
                        "storage.directory=" + directory.resolve("omnipaxos"),
                        "reconfigure-from-peers=false",
                        "single-node=false");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app-1   | configuration-id=2                                 | reconfigure-from-peers=true
            app-1   | configuration-id=2 cluster-size=1                  | pid=2
            app-1   | transport.port=7500 transport.ssl-bundle=peers     | peers.1=https://app-0.app-peers:7500
            app-1   | pid= peers= transport.port= cluster-id=            | peers.3=http://app-2.app-peers:7400
            app-1   | peers.1=http://app-0.app-peers:7400 pid-from-hostname=true | peers.3=http://app-2.app-peers:7400
            3d-1    | pid=2                                              | peers.1=http://3d-0.3d-peers.shop.svc.cluster.local:7400
            WEB-3   | peer-url-pattern=http://web-{pid}.internal:7400    | pid=3
            web-0   | peer-url-pattern=http://web-{ordinal}:7400         | pid=1
            web02x  | peer-url-pattern=http://web0{pid}x:7401            | transport.port=7401
            web-2   | peer-url-pattern=http://web-{pid}:7400             | advertised-url=http://web-2:8080
            laptop  | peer-url-pattern=http://127.0.0.1:740{pid} pid=2   | transport.port=7402
            """)
    void derives(String host, String properties, String expected) {
        assertThat(derive(host, "cluster-size=3 " + properties)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"http://web-{pid}:8080", "http://web-{pid}", "http://web-{pid}:81/shop", "https://web-{pid}:8443"
            })
    void opensNoPortThatAWebServerOrProxyServes(String pattern) {
        assertThat(derive("web-1", "cluster-size=3 peer-url-pattern=" + pattern))
                .contains("pid=1")
                .noneMatch(property -> property.matches("(transport|advertised|cluster-id).*"));
    }

    @Test
    void advertisesTheApplicationsSchemePortAndPath() {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("server.ssl.bundle", "web")
                .withProperty("server.port", "8443")
                .withProperty("server.servlet.context-path", "/shop/");

        assertThat(derive(environment, "web-1", "cluster-size=3 peer-url-pattern=http://web-{pid}:7400"))
                .contains("advertised-url=https://web-1:8443/shop");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app-1     | cluster-size=three                                   | from 1 to 64
            app-1     | cluster-size=0                                       | from 1 to 64
            app-1     | peer-url-pattern=http://app-{pid}                    | Set omnipaxos.cluster-size
            app-1     | cluster-size=1                                       | raise omnipaxos.cluster-size and omnipaxos.configuration-id
            app-1     | cluster-size=3 pid=1                                 | Remove omnipaxos.pid
            app-1     | cluster-size=3 join=http://app-0                     | Remove omnipaxos.join
            app-1     | cluster-size=3 peers.1=http://other-0.app-peers:7400 | Remove omnipaxos.peers
            app-1     | cluster-size=3 peers.4=http://app-3.app-peers:7400   | Remove omnipaxos.peers
            app-5f7b9 | cluster-size=3                                       | omnipaxos.mode=database
            web-1     | cluster-size=3 peer-url-pattern=http://web-{n}       | Write for example
            web-1     | cluster-size=3 peer-url-pattern=web-{pid}:7400       | Write for example
            web-0     | cluster-size=3 peer-url-pattern=http://web-{pid}     | {ordinal} at 0
            db-1      | cluster-size=3 peer-url-pattern=http://web-{pid}     | Set omnipaxos.pid
            web-1     | cluster-size=3 peer-url-pattern=http://web-{pid} pid-from-hostname=true | Remove omnipaxos.pid
            """)
    void refusesWithTheFix(String host, String properties, String fix) {
        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> derive(host, properties))
                .satisfies(
                        refusal -> assertThat(refusal.faults().get(0).action()).contains(fix));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster-size=", "cluster-size=3 enabled=false", "cluster-size=3 mode=DATABASE"})
    void derivesNothingWithoutAnEmbeddedNodeThatAsksForIt(String properties) {
        assertThat(derive("laptop", properties)).isEmpty();
    }

    @Test
    void aClusterKeepsTheIdOfItsData() throws IOException {
        Path data = Files.createDirectory(directory.resolve("omnipaxos"));
        Files.createFile(data.resolve("1.segment"));
        assertThat(derive("app-1", "cluster-size=3")).noneMatch(property -> property.startsWith("cluster-id"));

        PodStorage.recordId(data, "app-staging");
        PodStorage.recordId(data, "app-shop");
        assertThat(derive("app-1", "cluster-size=3")).contains("cluster-id=app-staging");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "storage.type=redis",
                "cluster-id=orders",
                "transport.ssl-bundle=peers",
                "transport.shared-secret="
            })
    void derivesNoClusterIdWith(String property) {
        assertThat(derive("app-1", "cluster-size=3 " + property))
                .contains("pid=2")
                .noneMatch(derived -> derived.startsWith("cluster-id"));
    }

    @Test
    void aPodKeepsItsIdAndVolumeWithAPatternOfItsOwn() {
        assertThat(derive("app-1", "cluster-size=1 peer-url-pattern=http://app-{pid}.app-peers:7400"))
                .contains("pid=1", "cluster-id=app-shop", "storage.directory=" + directory.resolve("omnipaxos"));
    }

    @Test
    void aSingleNodeWithTheDefaultIdGrowsOnlyIfThatIsSet() {
        Path data = directory.resolve("omnipaxos");
        Supplier<Storage> opener = () -> FileStorage.open(FileStorageSettings.of(data, "omnipaxos", 2));
        try (Storage storage = opener.get()) {
            storage.write(
                    WriteBatch.membership(Membership.ofNewStorage(ClusterConfiguration.majority(1, List.of(2L)), 2)));
        }

        derive("app-1", "cluster-size=3");
        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> DerivedProperties.storage(context).open(data, opener));

        derive("app-1", "cluster-size=3 cluster-id=omnipaxos");
        try (Storage storage = DerivedProperties.storage(context).open(data, opener)) {
            assertThat(storage.state().membership()).isNotNull();
        }
    }

    @Test
    void aDerivedValueHidesNoPropertyThatIsAddedLater() {
        derive("app-1", "cluster-size=3");
        context.getEnvironment()
                .getPropertySources()
                .addLast(new MapPropertySource("late", Map.of("omnipaxos.cluster-id", "billing")));

        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> DerivedProperties.verify(context))
                .withMessageContaining("omnipaxos.cluster-id");
    }

    @Test
    void theSourceMayBeReplacedByAWrapper() {
        derive("app-1", "cluster-size=3");
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        CompositePropertySource wrapper = new CompositePropertySource(DerivedProperties.NAME);
        wrapper.addPropertySource(sources.get(DerivedProperties.NAME));
        sources.replace(DerivedProperties.NAME, wrapper);

        DerivedProperties.verify(context);

        assertThat(DerivedProperties.storage(context)).isNotNull();
    }

    @Test
    void longNamesYieldDistinctIdsThatFit() {
        Pod pod = new Pod("a".repeat(50), "peers", "b".repeat(20), "");

        assertThat(pod.clusterId())
                .matches("a{50}-bbb-[0-9a-f]{8}")
                .isNotEqualTo(new Pod(pod.statefulSet(), "peers", "b".repeat(21), "").clusterId());
    }

    @ParameterizedTest
    @CsvSource({
        "app-1.app-peers, false",
        "app-1.app-peers.shop.svc.cluster.local, false",
        "app-1.app-peers.prod.svc.cluster.local, true",
        "app-blue-1.app-peers-blue, true",
        "app-svc-1.shop, false",
        "app-svc-1.shop.svc.cluster.local, false",
        "app-eu-1.example.com, false",
        "node-1.internal, false",
        "app-node-2.internal, false",
        "app-svc-1, false",
        "prod-app-1.internal, false",
        "blue-1.blue.shop.svc, true"
    })
    void recognizesOnlyThePodOfACopiedManifest(String host, boolean copy) {
        assertThat(Pod.in(HOSTS, "app-1").orElseThrow().isCopyOf(host)).isEqualTo(copy);
    }

    @Test
    @Tag("seeded")
    void anyPatternYieldsPeersOrARefusal() {
        long seed = Long.getLong("from", 0);
        Random random = new Random(seed);
        List<String> parts = List.of(
                "{pid}",
                "{ordinal}",
                "web-",
                ":",
                "7400",
                "/",
                ".",
                "{",
                "}",
                "[",
                "]",
                "%",
                "@",
                "_",
                "?",
                "\\E",
                "ä",
                "99999");
        for (int round = 0; round < 2000; round++) {
            String pattern = "http://"
                    + Stream.generate(() -> parts.get(random.nextInt(parts.size())))
                            .limit(1 + random.nextInt(5))
                            .collect(Collectors.joining());
            String pid = random.nextBoolean() ? " pid=2" : "";

            Throwable failure =
                    catchThrowable(() -> assertThat(derive("web-2", "cluster-size=3 peer-url-pattern=" + pattern + pid))
                            .filteredOn(property -> property.startsWith("peers."))
                            .hasSize(3));

            if (failure != null) {
                assertThat(failure).as("%s with seed %d", pattern, seed).isInstanceOf(OmniPaxosStartupException.class);
            }
        }
    }

    private List<String> derive(String host, String properties) {
        return derive(new MockEnvironment(), host, properties);
    }

    private List<String> derive(MockEnvironment environment, String host, String properties) {
        // No request can be sent to this path, so no peer is asked for its id.
        environment.setProperty("omnipaxos.transport.path", "/");
        environment.setProperty("omnipaxos.transport.shared-secret", "a secret that only this test knows");
        TestPropertyValues.of(Stream.of(properties.split(" +")).map("omnipaxos."::concat))
                .applyTo(environment);
        context = new GenericApplicationContext();
        context.setEnvironment(environment);
        DerivedProperties.addTo(context, () -> host, name -> Pod.in(HOSTS, name), directory);
        context.refresh();
        DerivedProperties.verify(context);
        return environment.getPropertySources().stream()
                .flatMap(source -> source instanceof DerivedProperties derived
                        ? derived.getSource().entrySet().stream()
                        : Stream.empty())
                .map(property -> property.toString().substring("omnipaxos.".length()))
                .toList();
    }
}
