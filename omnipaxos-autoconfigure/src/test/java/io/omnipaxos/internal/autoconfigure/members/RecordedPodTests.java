package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** A pod starts on the volume that a release wrote, with its {@code cluster-id} file. Never change the recorded files. */
class RecordedPodTests {

    private static final String VOLUME = "disk-1/pod.zip";

    @ParameterizedTest
    @ValueSource(strings = {"0.7.0", "0.8.0", "0.9.0", "0.10.0"})
    void aPodKeepsItsClusterIdAndData(String release, @TempDir Path volume) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(Path.of("src/test/resources/recorded", release, VOLUME))) {
            copy(zip.getPath("/"), volume);
        }

        // In another namespace, so that the id can only come from the file.
        try (ConfigurableApplicationContext pod = start("staging", volume)) {
            assertThat(pod.getEnvironment().getProperty("omnipaxos.cluster-id")).isEqualTo("app-shop");
            assertThat(notes(pod).get("first")).contains("recorded");
        }
        assertThat(volume.resolve("omnipaxos/cluster-id")).hasContent("app-shop");
    }

    private static ConfigurableApplicationContext start(String namespace, Path volume) {
        Pod pod = new Pod("app", "app-peers", namespace, "localhost");
        ApplicationContextInitializer<ConfigurableApplicationContext> inPod =
                context -> DerivedProperties.addTo(context, () -> "app-0", host -> Optional.of(pod), volume);
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setInitializers(List.of(inPod));
        ConfigurableApplicationContext context = application.run(
                "--omnipaxos.cluster-size=1",
                "--omnipaxos.pid=1",
                "--omnipaxos.peer-url-pattern=http://127.0.0.{pid}:" + FreePorts.one(),
                "--omnipaxos.transport.address=127.0.0.1",
                "--omnipaxos.transport.shared-secret=a secret that only this test knows",
                "--management.metrics.use-global-registry=false",
                "--spring.main.banner-mode=off");
        await().atMost(Duration.ofMinutes(2)).until(context.getBean(Leadership.class)::isLeader);
        return context;
    }

    private static ReplicatedMap<String> notes(ConfigurableApplicationContext pod) {
        return pod.getBean(ReplicatedMaps.class).get("notes");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    /** Records the volume of the current version below the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Path volume = Files.createTempDirectory(Path.of("target"), "recorded");
        try (ConfigurableApplicationContext pod = start("shop", volume)) {
            notes(pod).put("first", "recorded");
        }
        Path target = Path.of(arguments[0], VOLUME);
        Files.createDirectories(target.getParent());
        try (FileSystem zip = FileSystems.newFileSystem(target, Map.of("create", "true"))) {
            copy(volume, zip.getPath("/"));
        }
    }

    @EnableAutoConfiguration
    static class Application {}
}
