package io.omnipaxos.benchmarks.jobs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** {@link JobNode} processes, of which embedded mode has three. Their data and logs are in a new directory below {@code target}. */
final class JobCluster implements AutoCloseable {

    static final List<Integer> NODES = List.of(1, 2, 3);

    private static final List<String> JVM_OPTIONS =
            List.of(System.getProperty("jvm", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                    .split(" "));

    private final Path directory;
    private final Class<?> jobs;
    private final boolean embedded;
    private final List<String> settings;
    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();

    /** @param arguments of the benchmark: the mode and a JDBC URL */
    JobCluster(String[] arguments, Class<?> jobs, String... more) throws IOException {
        if (arguments.length != 2 || !List.of("embedded", "database").contains(arguments[0])) {
            throw new IllegalArgumentException(
                    "Pass embedded or database, and the JDBC URL of a scratch PostgreSQL database");
        }
        this.directory =
                Files.createTempDirectory(Files.createDirectories(Path.of("target")), "jobs-" + arguments[0] + "-");
        this.jobs = jobs;
        this.embedded = arguments[0].equals("embedded");
        this.settings = new ArrayList<>(List.of(more));
        settings.addAll(List.of(
                "--omnipaxos.mode=" + arguments[0],
                "--omnipaxos.cluster-id=" + directory.getFileName(),
                "--url=" + arguments[1],
                "--directory=" + directory,
                "--spring.main.banner-mode=off"));
        if (embedded) {
            addPeers();
        } else {
            settings.add("--omnipaxos.database.initialize-schema=always");
        }
    }

    private void addPeers() throws IOException {
        while (ports.size() < NODES.size()) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                if (!ports.contains(free.getLocalPort())) {
                    ports.add(free.getLocalPort());
                    settings.add("--omnipaxos.peers." + ports.size() + "=http://127.0.0.1:" + free.getLocalPort());
                }
            }
        }
    }

    Path directory() {
        return directory;
    }

    boolean isEmbedded() {
        return embedded;
    }

    /** Returns when the applications are ready. */
    void start(List<Integer> nodes) throws IOException {
        for (int node : nodes) {
            processes.put(
                    node,
                    new ProcessBuilder(command(node))
                            .redirectError(ProcessBuilder.Redirect.appendTo(
                                    directory.resolve(node + ".log").toFile()))
                            .start());
        }
        for (int node : nodes) {
            var _ = token(node);
        }
    }

    private List<String> command(int node) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                JobNode.class.getName(),
                jobs.getName(),
                "--node=" + node));
        command.addAll(settings);
        if (embedded) {
            command.addAll(List.of(
                    "--omnipaxos.pid=" + node,
                    "--omnipaxos.transport.address=127.0.0.1",
                    "--omnipaxos.transport.port=" + ports.get(node - 1),
                    "--omnipaxos.storage.directory=" + directory.resolve("data-" + node)));
        }
        return command;
    }

    void signal(int node, String name) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", "-" + name, String.valueOf(process(node).pid()))
                        .start()
                        .waitFor()
                != 0) {
            throw new IllegalStateException("Could not send SIG" + name + " to node " + node);
        }
    }

    void stop(int node, String signal) throws IOException, InterruptedException {
        signal(node, signal);
        process(node).waitFor();
    }

    int awaitLeader() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (System.nanoTime() < deadline) {
            for (int node : processes.keySet()) {
                if (token(node) != 0) {
                    return node;
                }
            }
            Thread.sleep(100);
        }
        throw new IllegalStateException("No leader within a minute; see the logs in " + directory);
    }

    /** Returns 0 unless the node leads. */
    long token(int node) throws IOException {
        return Long.parseLong(ask(node, "token"));
    }

    String report(int node) throws IOException {
        return ask(node, "report");
    }

    String ask(int node, String question) throws IOException {
        Process process = process(node);
        process.outputWriter(StandardCharsets.UTF_8)
                .append(question)
                .append('\n')
                .flush();
        String response = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (response == null) {
            throw new IllegalStateException("Node " + node + " has ended; see its log in " + directory);
        }
        return response;
    }

    private Process process(int node) {
        return Objects.requireNonNull(processes.get(node));
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
