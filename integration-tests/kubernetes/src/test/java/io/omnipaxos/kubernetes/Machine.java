package io.omnipaxos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.springframework.util.FileSystemUtils;

/** The programs, the working directory and the network of the private namespaces in which the tests run. */
final class Machine {

    static final String ADDRESS = "10.200.0.1";
    static final Path WORK = Path.of("target", "cluster").toAbsolutePath();

    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1))
            .build();

    static {
        unchecked(() -> {
            assertThat(ProcessHandle.current().pid())
                    .as("the process id in a private namespace")
                    .isOne();
            FileSystemUtils.deleteRecursively(WORK);
            return Files.createDirectories(WORK);
        });
        shell(
                "mount -t tmpfs none /run; ip link set lo up; ip link add pods address 02:00:00:00:00:01 type bridge; ip address add "
                        + ADDRESS + "/16 dev pods; ip link set pods up");
    }

    private Machine() {}

    static String tool(String name) {
        return Path.of(
                        Objects.requireNonNull(
                                System.getenv("KUBERNETES_TOOLS"), "Run these tests with .ci/run kubernetes"),
                        name)
                .toString();
    }

    static void shell(String script) {
        run(new ProcessBuilder("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; " + script));
    }

    /** Returns the output of a command that must succeed. */
    static String run(ProcessBuilder command) {
        return unchecked(() -> {
            Process process = command.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor())
                    .as("%s:%n%s", command.command(), output)
                    .isZero();
            return output;
        });
    }

    /** Returns the body of a successful response. */
    static Optional<String> get(String address, int port, String path, Duration timeout) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + ":" + port + path))
                    .timeout(timeout)
                    .build();
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException unreachable) {
            return Optional.empty();
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    static void write(Path file, String text) {
        unchecked(() -> {
            Path next = Files.createDirectories(file.getParent()).resolve("next");
            return Files.move(Files.writeString(next, text), file, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    static String read(Path file) {
        return unchecked(() -> Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
    }

    static void report(String line) {
        System.out.println(line);
        write(WORK.resolve("report.txt"), read(WORK.resolve("report.txt")) + line + "\n");
    }

    static <T> T unchecked(Callable<T> action) {
        try {
            return action.call();
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }
}
