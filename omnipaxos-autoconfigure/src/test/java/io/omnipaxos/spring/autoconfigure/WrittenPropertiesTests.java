package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.internal.spring.binding.StorageDirectory;
import io.omnipaxos.internal.spring.maps.MapLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.FileSystemResource;

/** Properties as people, editors and other programs write them. */
@ExtendWith(OutputCaptureExtension.class)
class WrittenPropertiesTests {

    private static OmniPaxosConfig defaults;

    private final ApplicationContextRunner contextRunner =
            new ApplicationContextRunner().withUserConfiguration(OmniPaxosConfigTests.PropertiesConfiguration.class);

    @TempDir
    private Path directory;

    @BeforeAll
    static void bindDefaults() {
        new ApplicationContextRunner()
                .withUserConfiguration(OmniPaxosConfigTests.PropertiesConfiguration.class)
                .run(context -> defaults = properties(context));
    }

    static Stream<String> names() {
        return names("omnipaxos", OmniPaxosConfig.class);
    }

    private static Stream<String> names(String prefix, Class<?> group) {
        return Arrays.stream(group.getRecordComponents()).flatMap(component -> {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
            return component.getType().isRecord()
                    ? Stream.concat(Stream.of(name), names(name, component.getType()))
                    : Stream.of(name);
        });
    }

    /** One file serves where a variable is set and where it is not. */
    @ParameterizedTest
    @MethodSource("names")
    @Tag("long")
    void anEmptyValueIsAsIfItWasNotSet(String name) {
        for (String empty : List.of("${NOT_SET:}", " ")) {
            contextRunner
                    .withPropertyValues(name + "=" + empty)
                    .run(context -> assertThat(properties(context)).isEqualTo(defaults));
        }
    }

    /** As a file with Windows line ends leaves it in a variable. */
    @Test
    void aLineEndIsNoPartOfAValue() {
        environment(Map.of(
                        "OMNIPAXOS_PID", "2\r",
                        "OMNIPAXOS_CLUSTERID", "orders\r",
                        "OMNIPAXOS_TICKINTERVAL", "20ms\r",
                        "OMNIPAXOS_PARTICIPATE", "false\r",
                        "OMNIPAXOS_STORAGE_TYPE", "memory\r",
                        "OMNIPAXOS_TRANSPORT_MAXMESSAGESIZE", "2MB\r",
                        "OMNIPAXOS_TRANSPORT_PORT", "9090\r",
                        "OMNIPAXOS_PEERS_1", "http://127.0.0.1:8081\r"))
                .run(context -> {
                    OmniPaxosConfig properties = properties(context);
                    assertThat(properties.pid()).isEqualTo(2);
                    assertThat(properties.clusterId()).isEqualTo("orders");
                    assertThat(properties.tickInterval()).isEqualTo(Duration.ofMillis(20));
                    assertThat(properties.participate()).isFalse();
                    assertThat(properties.storage().type()).isEqualTo(OmniPaxosConfig.Storage.Type.MEMORY);
                    assertThat(properties.transport().maxMessageSize().toMegabytes())
                            .isEqualTo(2);
                    assertThat(properties.transport().port()).isEqualTo(9090);
                    assertThat(properties.peers()).containsExactly(Map.entry("1", "http://127.0.0.1:8081"));
                });
    }

    @Test
    void aLineEndOfASecretIsKeptAndToldWithoutTheSecret(CapturedOutput output) {
        environment(Map.of("OMNIPAXOS_TRANSPORT_SHAREDSECRET", "hush, this is a secret of 32 letters\r"))
                .run(context -> assertThat(properties(context).transport().sharedSecret())
                        .isEqualTo("hush, this is a secret of 32 letters\r"));

        assertThat(output)
                .contains("omnipaxos.transport.shared-secret begins or ends with whitespace or a line break")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"hush, this is a secret of 32 letters\" | begins and ends with a quote",
                "hush # the secret that all nodes share | has what looks like a comment"
            })
    void whatOneFileTakesForAPartOfASecretIsTold(String written, String words, CapturedOutput output) {
        environment(Map.of("OMNIPAXOS_TRANSPORT_SHAREDSECRET", written))
                .run(context -> assertThat(properties(context).transport().sharedSecret())
                        .isEqualTo(written));

        assertThat(output)
                .contains("omnipaxos.transport.shared-secret " + words)
                .doesNotContain("hush");
    }

    /** Otherwise the name of the variable, which everybody can read in a file, would be the secret. */
    @ParameterizedTest
    @ValueSource(strings = {"transport.shared-secret", "transport.shared-secret-previous", "storage.directory"})
    void aVariableThatIsNotSetIsNamed(String name) {
        contextRunner
                .withPropertyValues("omnipaxos." + name + "=${OF_NOBODY}", "omnipaxos.peers.2=http://10.0.0.2:8080")
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("the variable OF_NOBODY, which is not set"));
    }

    @Test
    void aWindowsPathOfAPropertiesFileIsRefusedWhereItsBackslashesWereTakenAway() {
        contextRunner
                .withPropertyValues("omnipaxos.storage.directory=C:data\node")
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("contains a tab or a line break"));
    }

    /** Kubernetes sets it in each pod for a service called omnipaxos-transport. */
    @ParameterizedTest
    @ValueSource(strings = {"", "omnipaxos.transport.port=9090"})
    void aVariableOfKubernetesIsNoPort(String written) {
        environment(Map.of(
                        "OMNIPAXOS_TRANSPORT_PORT", "tcp://10.0.0.1:80",
                        "OMNIPAXOS_TRANSPORT_SERVICE_PORT", "80"))
                .withPropertyValues(written.isEmpty() ? new String[0] : new String[] {written})
                .run(context ->
                        assertThat(properties(context).transport().port()).isEqualTo(written.isEmpty() ? null : 9090));
    }

    /** The environment comes before files. */
    @Test
    void aVariableOfKubernetesHidesNoPort() throws IOException {
        yaml("omnipaxos.transport.port: 9090", environment(Map.of("OMNIPAXOS_TRANSPORT_PORT", "tcp://10.0.0.1:80")))
                .run(context -> {
                    assertThat(properties(context).transport().port()).isEqualTo(9090);
                    assertThat(PropertyBinder.of(context.getEnvironment())
                                    .bind("omnipaxos.transport.port", Integer.class)
                                    .get())
                            .isEqualTo(9090);
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        peers: ["http://127.0.0.1", "http://[::1]"] | omnipaxos.peers   | is numbered from 0, as a list is, but each URL needs the pid of its node
        peers: {008: "http://a", 010: "http://b"} | omnipaxos.peers.008 | is the same pid as omnipaxos.peers.8
        peers: "http://127.0.0.1,http://[::1]"    | omnipaxos.peers   | each peer needs its own
        tick-interval: 10 sec                     | omnipaxos.tick-interval | is not a duration; write for example 500ms or 10s
        lease.duration: 10s                       | omnipaxos.lease.duration | is longer than the election timeout of 500ms
        transport.max-message-size: 1 megabyte    | omnipaxos.transport.max-message-size | is not a size; write for example 64KB or 1MB
        storage.type: disk                        | omnipaxos.storage.type | is not one of file, redis, memory
        participate: perhaps                      | omnipaxos.participate | is neither true nor false
        pid: one                                  | omnipaxos.pid     | is not a whole number
        lease.druation: 5s                        | omnipaxos.lease.druation | did you mean omnipaxos.lease.duration?
        leese.duration: 5s                        | omnipaxos.leese.duration | did you mean omnipaxos.lease.duration?
        cluster-sise: 3                           | omnipaxos.cluster-sise | did you mean omnipaxos.cluster-size?
        election-tick-timout: 3                   | omnipaxos.election-tick-timout | did you mean omnipaxos.election-tick-timeout?
        election_tick_timout: 3                   | omnipaxos.electionticktimout | did you mean omnipaxos.election-tick-timeout?
        lease.length: 5s                          | omnipaxos.lease.length | below omnipaxos.lease there are duration, max-clock-drift
        priority.high: 5                          | omnipaxos.priority.high | below omnipaxos there are enabled, pid
        election_tick_timeout: 500ms              | omnipaxos.election-tick-timeout | write 10 for 500ms
        resend-message-tick-timeout: 1s           | omnipaxos.resend-message-tick-timeout | is a number of ticks
        """)
    void aFaultIsNamedAsItWasWritten(String line, String name, String reason) throws IOException {
        yaml("omnipaxos:\n  " + line, contextRunner)
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .containsPattern("Property: " + name + "\\R")
                        .contains(reason)
                        .contains("application.yml] - 2:"));
    }

    @Test
    void aValueOfAGroupIsNamed() {
        contextRunner
                .withPropertyValues("omnipaxos.lease=5s")
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("Property: omnipaxos.lease\n", "below it there are duration, max-clock-drift"));
    }

    /** As hosts are numbered; YAML reads the last two as text. */
    @Test
    void zerosBeforeANumberAreLeftOutWhereTheyChangeNothing() throws IOException {
        yaml("""
            omnipaxos:
              pid: 07
              peers:
                07: http://127.0.0.1:8007
                08: http://127.0.0.1:8008
                09: http://127.0.0.1:8009
            """, contextRunner).run(context -> {
            DerivedSettings settings = context.getBean(DerivedSettings.class);
            assertThat(settings.pid()).isEqualTo(7);
            assertThat(settings.peers()).containsOnlyKeys(8L, 9L);
        });
    }

    @Test
    void valuesAreShownAsTheyAreWritten() {
        contextRunner
                .withPropertyValues("omnipaxos.lease.duration=2000ms", "omnipaxos.transport.max-message-size=3000B")
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("Value: \"2s\"", "Value: \"3000B\""));
    }

    /** With an entry for each property that is not there, a reader would look for what was never written. */
    @Test
    void whatIsMissingHasNoValue() {
        contextRunner
                .withPropertyValues("omnipaxos.peers.2=http://10.0.0.2:8082")
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("Property: omnipaxos.pid\n    Reason: is missing")
                        .doesNotContain("null"));
    }

    @Test
    void aProfileTakesAllPeersAwayWithAnEmptyValue() throws IOException {
        String three = """
            omnipaxos.peers:
              1: http://127.0.0.1:8081
              2: http://127.0.0.1:8082
            """;
        yaml("omnipaxos.peers:", yaml(three, contextRunner)).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBean(DerivedSettings.class).peers()).isEmpty();
        });
        yaml("omnipaxos: {pid: 2, peers: }", yaml(three, contextRunner))
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("Property: omnipaxos.peers", "would form a separate cluster"));
    }

    /** It gets the members from the cluster, while the file of all nodes names the first ones. */
    @Test
    void aNodeThatJoinsTakesAllPeersAwayWithAnEmptyValue() {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.pid=4",
                        "omnipaxos.join=http://127.0.0.1:8081",
                        "omnipaxos.peers.1=${ONE:}",
                        "omnipaxos.peers.2=${TWO:}")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void peersWithoutAnyUrlAreNoneOnTheFirstNodeOnly() {
        String[] peers = {"omnipaxos.peers.1=${ONE:}", "omnipaxos.peers.2=${TWO:}", "omnipaxos.peers.3=${THREE:}"};
        contextRunner.withPropertyValues(peers).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBean(DerivedSettings.class).members()).isEmpty();
        });
        contextRunner
                .withPropertyValues(peers)
                .withPropertyValues("omnipaxos.pid=2")
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("has no URL of any other node"));
        contextRunner
                .withPropertyValues(peers)
                .withPropertyValues("omnipaxos.pid=1", "TWO=http://127.0.0.1:8082")
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("Property: omnipaxos.peers.3", "is empty, while other nodes have a URL"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        http://billing_app_1:8080      | has an underscore in its host name
        http://fd00:10:20::11:8080     | has an IPv6 address without brackets
        http://fd00::11                | has an IPv6 address without brackets
        """)
    void theFaultOfAUrlIsNamed(String url, String fault) {
        contextRunner
                .withPropertyValues("omnipaxos.pid=1", "omnipaxos.peers.2=" + url)
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("Property: omnipaxos.peers.2", fault));
    }

    @Test
    void aDirectoryIsUnderstoodAsItIsMeant() {
        String home = System.getProperty("user.home");
        Path meant = directory.resolve("node 1");

        assertThat(directoryOf("~/omnipaxos")).isEqualTo(Path.of(home, "omnipaxos"));
        for (String written : List.of(meant + " ", "\"" + meant + "\"", "'" + meant + "'\r", "file:" + meant)) {
            assertThat(directoryOf(written)).as(written).isEqualTo(meant);
        }
        assertThat(directoryOf(meant.toUri().toString())).isEqualTo(meant);
        assertThat(directoryOf("")).isEqualTo(Path.of("omnipaxos", "omnipaxos", "1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"$HOME/node", "%USERPROFILE%\\node", "~root/node", "s3://bucket/node", "classpath:node"})
    void aDirectoryThatIsNoneIsRefused(String written) {
        contextRunner
                .withPropertyValues("omnipaxos.storage.directory=" + written)
                .run(context -> assertThat(
                                OmniPaxosConfigTests.analysis(context).getDescription())
                        .contains("Property: omnipaxos.storage.directory", "Value: \"" + written, "write "));
    }

    /** A node that changed its directory would have forgotten its promises. */
    @Test
    void aNodeStaysInTheDirectoryThatItsNameMeantLiterally() throws IOException {
        Path literal = Files.createDirectories(directory.resolve("node "));
        Path meant = directory.resolve("node");
        assertThat(directoryOf(literal.toString())).isEqualTo(meant);

        Files.createFile(literal.resolve("00000000000000000001.segment"));
        assertThat(directoryOf(literal.toString())).isEqualTo(literal);

        Files.createDirectories(meant);
        Files.createFile(meant.resolve("00000000000000000001.segment"));
        assertThat(directoryOf(literal.toString())).isEqualTo(meant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4KB", "6KB", "8KB", "9KB", "1MB"})
    void whatMapsAllowFitsIntoAMessage(String maxMessageSize) {
        contextRunner
                .withPropertyValues("omnipaxos.transport.max-message-size=" + maxMessageSize)
                .run(context -> {
                    MapLimits limits = context.getBean(DerivedSettings.class).mapLimits();
                    long message =
                            properties(context).transport().maxMessageSize().toBytes();
                    assertThat(2L * limits.maxKeyBytes() + 2L * limits.maxValueBytes() + 128)
                            .isLessThanOrEqualTo(message / 2 - 1024);
                });
    }

    private Path directoryOf(String written) {
        return StorageDirectory.of(written, Path.of("omnipaxos", "omnipaxos", "1"));
    }

    private static OmniPaxosConfig properties(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        return context.getBean(OmniPaxosConfig.class);
    }

    private ApplicationContextRunner environment(Map<String, Object> variables) {
        return contextRunner.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .replace(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                        new SystemEnvironmentPropertySource(
                                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables)));
    }

    /** A file before those that are there already, but after the environment. */
    private ApplicationContextRunner yaml(String content, ApplicationContextRunner runner) throws IOException {
        Path file =
                Files.writeString(Files.createTempDirectory(directory, "config").resolve("application.yml"), content);
        return runner.withInitializer(context -> {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            try {
                new YamlPropertySourceLoader()
                        .load(file.toString(), new FileSystemResource(file))
                        .forEach(source ->
                                sources.addAfter(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, source));
            } catch (IOException unreadable) {
                throw new AssertionError(unreadable);
            }
        });
    }
}
