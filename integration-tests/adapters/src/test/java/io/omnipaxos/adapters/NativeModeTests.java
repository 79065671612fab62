package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.AotApplication;
import io.omnipaxos.fixtures.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leader-only listeners and components in a process in which Spring generates no class. Only Kafka has a broker. */
@Tag("long")
@Timeout(300)
class NativeModeTests {

    @TempDir
    private static Path directory;

    private static AotApplication image;

    @BeforeAll
    @Timeout(300)
    static void build() throws IOException {
        image = new AotApplication(ListeningApplication.class, directory, Map.of());
    }

    @Test
    void eachKindOfKafkaListenerReceivesItsRecords(@TempDir Path data) throws Exception {
        try (LoopbackKafka kafka = new LoopbackKafka(data);
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", kafka.address()),
                        new StringSerializer(),
                        new StringSerializer());
                ChildProcess leader = image.start("leader", variables(kafka.address()), AotApplication.NATIVE_MODE)) {
            producer.send(new ProducerRecord<>("orders", "tea")).get();

            await().failFast(() -> assertThat(leader.isAlive())
                            .as("%s", image.log("leader"))
                            .isTrue())
                    .untilAsserted(() -> assertThat(image.log("leader"))
                            .contains(
                                    "<client started>",
                                    "<first tea>",
                                    "<second tea>",
                                    "<batch [tea]>",
                                    "<filtered tea>",
                                    "<filtered [tea]>"));
        }
    }

    @Test
    void anExplicitStartSkipsTheComponentsOfAFollowerAndUsesOnlyProxiesWithHints() throws IOException {
        try (ChildProcess follower = image.start(
                "follower",
                variables("127.0.0.1:" + Applications.freePort()),
                AotApplication.NATIVE_MODE,
                "-Dfollower=true",
                "-Domnipaxos.pid=1",
                "-Domnipaxos.peers.2=http://127.0.0.1:" + Applications.freePort(),
                "-Domnipaxos.transport.address=127.0.0.1",
                "-Domnipaxos.transport.port=" + Applications.freePort(),
                "-Djdk.proxy.debug=debug")) {
            follower.awaitSuccess();
        }

        assertThat(image.log("follower")).doesNotContain("<client started>", "An explicit start");
        String hints = image.hints().replaceAll("[\\s\"]", "");
        assertThat(proxiesIn(image.log("follower")))
                .isNotEmpty()
                .filteredOn(proxy -> !hints.contains("[" + proxy + "]"))
                .isEmpty();
        assertThat(List.of("LifecycleGroup,", "LifecycleGroup$UsedByWork,", "AbstractJmsListeningContainer,"))
                .allMatch(hints::contains);
    }

    /** Returns the interfaces of each JDK proxy that Spring AOP has created. */
    private static Stream<String> proxiesIn(String log) {
        Pattern type = Pattern.compile("(?m)^ +\\S+/(\\S+) .* loader ");
        return Pattern.compile("PROXY: ")
                .splitAsStream(log)
                .map(proxy -> type.matcher(proxy)
                        .results()
                        .map(match -> match.group(1))
                        .collect(Collectors.joining(",")))
                .filter(proxy -> proxy.contains("SpringProxy"));
    }

    private static Map<String, String> variables(String kafka) throws IOException {
        return Map.of(
                "KAFKA",
                kafka,
                "RABBIT",
                String.valueOf(Applications.freePort()),
                "OMNIPAXOS_STORAGE_TYPE",
                "memory",
                "OMNIPAXOS_TICKINTERVAL",
                "200ms");
    }
}
