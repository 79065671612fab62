package io.omnipaxos.internal.autoconfigure.members;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.OmniPaxosDataSource;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

/** The host {@code app-<number>}, which keeps its properties and its directory between the starts of its application. */
final class Machine {

    final Path directory;

    private final int number;
    private final List<Integer> ports;
    private final Map<String, Object> properties = new HashMap<>();
    private @Nullable ConfigurableApplicationContext context;

    Machine(int number, Path root, List<Integer> ports) {
        this.number = number;
        this.ports = ports;
        this.directory = root.resolve("app-" + number);
        useDirectory(directory);
        set("transport.address=127.0.0.1 transport.port=" + ports.get(number));
        set("spring.main.banner-mode=off management.metrics.use-global-registry=false");
    }

    /** Takes properties without {@code omnipaxos.}. {@code -name} removes all with that prefix, and {@code @2} or {@code https:@2} is the URL of a machine. */
    Machine set(String changes) {
        String resolved = resolve("@(\\d)", changes).replace("https:http:", "https:");
        for (String change : StringUtils.tokenizeToStringArray(resolved, " ")) {
            if (change.startsWith("-")) {
                properties.keySet().removeIf(name -> name.startsWith("omnipaxos." + change.substring(1)));
            } else {
                String[] parts = change.split("=", 2);
                set(parts[0], parts[1].replace("#", String.valueOf(number)));
            }
        }
        return this;
    }

    Machine set(String name, Object value) {
        properties.put(name.matches("(spring|management|test)\\..*") ? name : "omnipaxos." + name, value);
        return this;
    }

    Machine useDirectory(Path other) {
        return set("storage.directory", other);
    }

    private String resolve(String url, String text) {
        return Pattern.compile(url)
                .matcher(text)
                .replaceAll(host -> "http://127.0.0.1:" + ports.get(Integer.parseInt(host.group(1))));
    }

    /** Starts or restarts the application with changed properties. */
    Machine start(String changes) {
        return start(changes, starting -> {});
    }

    /** Also customizes the context, for this start only. */
    Machine start(String changes, ApplicationContextInitializer<GenericApplicationContext> customizer) {
        stop().set(changes);
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setInitializers(
                List.<ApplicationContextInitializer<ConfigurableApplicationContext>>of(this::derivePeers));
        application.addInitializers(customizer);
        context = application.run(
                properties.entrySet().stream().map(property -> "--" + property).toArray(String[]::new));
        return this;
    }

    /** Replaces the names of pods, as their DNS would. */
    private void derivePeers(ConfigurableApplicationContext starting) {
        Optional<Pod> pod = properties.containsKey("test.outside-kubernetes")
                ? Optional.empty()
                : Optional.of(new Pod("app", "app-peers", "shop", "localhost"));
        DerivedProperties.addTo(starting, () -> "app-" + number, host -> pod, directory);
        if (starting.getEnvironment().getPropertySources().get(DerivedProperties.NAME)
                instanceof DerivedProperties derived) {
            derived.getSource().replaceAll((name, value) -> resolve("http://app-(\\d).*", value.toString()));
        }
    }

    Machine stop() {
        if (context != null) {
            context.close();
            context = null;
        }
        return this;
    }

    Machine wipe() {
        stop();
        FileSystemUtils.deleteRecursively(directory.toFile());
        return this;
    }

    boolean isRunning() {
        return context != null;
    }

    <T> T bean(Class<T> type) {
        return Objects.requireNonNull(context).getBean(type);
    }

    NodeStatus status() {
        return bean(RestartableNode.class).status().orElseThrow();
    }

    boolean isLeader() {
        return bean(RestartableNode.class).leadership().isLeader();
    }

    ReplicatedMap<String> orders() {
        return bean(ReplicatedMaps.class).get("orders");
    }

    Path backUp() throws IOException {
        Path file = directory.resolveSibling("app.backup");
        try (InputStream content = bean(RestartableNode.class).backup().join().open()) {
            Files.copy(content, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return file;
    }

    @EnableAutoConfiguration
    static class Application {

        @Bean(defaultCandidate = false)
        @OmniPaxosDataSource
        @ConditionalOnProperty("test.database")
        DataSource logDataSource(Environment environment) {
            return new DriverManagerDataSource(environment.getRequiredProperty("test.database"));
        }
    }
}
