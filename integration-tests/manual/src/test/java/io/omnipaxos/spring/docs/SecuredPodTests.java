package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.leadership.Leadership;
import jakarta.servlet.ServletContext;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.context.support.StandardServletEnvironment;

/** Starts applications with the variables of the manifests, and with the rules that are compiled from the security page. */
@Tag("long")
@Timeout(300)
class SecuredPodTests {

    private static final Path OPERATIONS = Repository.file("docs/operations");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static URLClassLoader loader;
    private static Class<?> rules;

    /** Not below the temporary directory, which a node with peers refuses. */
    private final Path volumes = Path.of("target", "volumes", UUID.randomUUID().toString());

    private final List<ConfigurableApplicationContext> pods = new ArrayList<>();

    @BeforeAll
    static void compileRules(@TempDir Path directory) throws Exception {
        Path source = directory.resolve("ActuatorRules.java");
        Files.writeString(source, find("security.md", "(?s)```java\\R(.*?)```"));
        String[] arguments = {"-proc:none", "-cp", System.getProperty("java.class.path"), source.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, SecuredPodTests.class.getClassLoader());
        rules = loader.loadClass("ActuatorRules");
    }

    @AfterAll
    static void closeLoader() throws IOException {
        loader.close();
    }

    @AfterEach
    void stop() throws IOException {
        pods.forEach(ConfigurableApplicationContext::close);
        FileSystemUtils.deleteRecursively(volumes);
    }

    @Test
    void aReplicaOfTheDeploymentPassesItsProbesAndNeedsNoVolume() throws Exception {
        Manifest manifest = Manifest.of("deployment.yml");

        ConfigurableApplicationContext pod = start(manifest, "--omnipaxos.storage.directory=" + volumes);

        assertProbesPass(manifest, pod);
        await().atMost(TIMEOUT).until(pod.getBean(Leadership.class)::isLeader);
        assertThat(volumes).doesNotExist();
        assertThat(((File) pod.getBean(ServletContext.class).getAttribute(ServletContext.TEMPDIR)).toPath())
                .startsWith(Path.of(System.getProperty("java.io.tmpdir")));
    }

    @Test
    void thePodsOfTheStatefulSetPassTheirProbesAndElectALeader() throws Exception {
        Manifest manifest = Manifest.of("kubernetes-production.yml");
        List<Integer> ports = FreePorts.find(3);

        // As with OrderedReady, each pod is ready before the next one starts.
        for (int pid = 1; pid <= 3; pid++) {
            Path storage = volumes.resolve("data-app-" + (pid - 1));
            ConfigurableApplicationContext pod = start(
                    manifest,
                    "--omnipaxos.cluster-size=",
                    "--omnipaxos.pid=" + pid,
                    "--omnipaxos.peers.1=http://127.0.0.1:" + ports.get(0),
                    "--omnipaxos.peers.2=http://127.0.0.1:" + ports.get(1),
                    "--omnipaxos.peers.3=http://127.0.0.1:" + ports.get(2),
                    "--omnipaxos.transport.address=127.0.0.1",
                    "--omnipaxos.transport.port=" + ports.get(pid - 1),
                    "--omnipaxos.storage.directory=" + storage,
                    "--omnipaxos.dashboard.enabled=true",
                    "--management.server.address=127.0.0.1",
                    "--management.server.port=0",
                    "--management.endpoint.health.show-components=always");
            assertProbesPass(manifest, pod);
            assertThat(storage).isNotEmptyDirectory();
        }

        await().atMost(TIMEOUT)
                .until(() -> pods.stream()
                        .anyMatch(pod -> pod.getBean(Leadership.class).isLeader()));
        assertOnlyHealthIsPublic(pods.get(0));
    }

    private static void assertProbesPass(Manifest manifest, ConfigurableApplicationContext pod) throws Exception {
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(manifest.application().path(probe).at("/httpGet/port").asString())
                    .isEqualTo("http");
            String path = manifest.application().path(probe).at("/httpGet/path").asString();
            assertBecomesUp(request(pod, "server", path));
        }
    }

    private static void assertBecomesUp(HttpRequest.Builder request) throws Exception {
        int status = await().atMost(TIMEOUT).until(() -> status(request), code -> code != 503);
        assertThat(status).as("%s", request.build().uri()).isEqualTo(200);
    }

    private static void assertOnlyHealthIsPublic(ConfigurableApplicationContext pod) throws Exception {
        assertBecomesUp(request(pod, "management", find("rolling-update.sh", "indicator=http://[^/]+(\\S+)")));

        HttpRequest.Builder endpoint = request(pod, "management", "/actuator/omnipaxos");
        HttpRequest.Builder backup =
                request(pod, "management", "/actuator/omnipaxos/backup").POST(HttpRequest.BodyPublishers.noBody());
        HttpRequest.Builder liveView = request(pod, "server", "/omnipaxos-dashboard/");
        assertThat(statusByRole(endpoint)).as("endpoint").containsExactly(401, 200, 200);
        assertThat(statusByRole(backup)).as("backup").containsExactly(401, 403, 200);
        assertThat(statusByRole(liveView)).as("live view").containsExactly(401, 403, 200);
    }

    /** Returns the status without a login, for a viewer, and for an operator. */
    private static List<Integer> statusByRole(HttpRequest.Builder request) throws Exception {
        List<Integer> codes = new ArrayList<>(List.of(status(request)));
        for (String user : List.of("viewer", "operator")) {
            String login = Base64.getEncoder().encodeToString((user + ":pass").getBytes(StandardCharsets.UTF_8));
            codes.add(status(request.copy().header("Authorization", "Basic " + login)));
        }
        return codes;
    }

    private static HttpRequest.Builder request(ConfigurableApplicationContext pod, String server, String path) {
        String port = pod.getEnvironment().getProperty("local." + server + ".port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private static int status(HttpRequest.Builder request) throws Exception {
        return CLIENT.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private ConfigurableApplicationContext start(Manifest manifest, String... arguments) throws IOException {
        Map<String, String> variables = manifest.variables();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(
                "--spring.autoconfigure.exclude=" + exclusionsExceptSecurity(),
                "--spring.main.cloud-platform=kubernetes",
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.metrics.use-global-registry=false"));
        ConfigurableApplicationContext pod = new SpringApplicationBuilder(
                        new DefaultResourceLoader(loader), Application.class, rules)
                .environment(Variables.into(new StandardServletEnvironment(), variables))
                .run(all.toArray(String[]::new));
        pods.add(pod);
        return pod;
    }

    private static String exclusionsExceptSecurity() throws IOException {
        Properties defaults = PropertiesLoaderUtils.loadAllProperties("application.properties");
        return Stream.of(defaults.getProperty("spring.autoconfigure.exclude").split(","))
                .filter(name -> !name.contains(".security."))
                .collect(Collectors.joining(","));
    }

    private static String find(String file, String regex) throws IOException {
        Matcher matcher = Pattern.compile(regex).matcher(Files.readString(OPERATIONS.resolve(file)));
        assertThat(matcher.find()).as("%s in %s", regex, file).isTrue();
        return matcher.group(1);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(
                    User.withUsername("viewer")
                            .password("{noop}pass")
                            .roles("VIEWER")
                            .build(),
                    User.withUsername("operator")
                            .password("{noop}pass")
                            .roles("OPERATOR")
                            .build());
        }

        @Bean
        @ConditionalOnProperty(name = "omnipaxos.mode", havingValue = "database")
        HikariDataSource dataSource() {
            HikariDataSource dataSource = new HikariDataSource();
            dataSource.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            return dataSource;
        }
    }
}
