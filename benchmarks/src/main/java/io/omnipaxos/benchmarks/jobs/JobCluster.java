package io.omnipaxos.benchmarks.jobs;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode;
import io.omnipaxos.fixtures.ProcessNode.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** {@link JobNode} processes, of which embedded mode has three. Their data and logs are in a new directory below {@code target}. */
final class JobCluster implements AutoCloseable {

    static final List<Integer> NODES = List.of(1, 2, 3);

    private static final String JVM_OPTIONS = System.getProperty("jvm", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

    private final Path directory;
    private final boolean embedded;
    private final ProcessCluster<ProcessNode> processes;

    /**
     * @param arguments of the benchmark: the mode and a JDBC URL
     * @param replicas the number of nodes in database mode
     */
    JobCluster(String[] arguments, int replicas, Class<?> jobs, String... more) throws IOException {
        if (arguments.length != 2 || !List.of("embedded", "database").contains(arguments[0])) {
            throw new IllegalArgumentException(
                    "Pass embedded or database, and the JDBC URL of a scratch PostgreSQL database");
        }
        this.directory =
                Files.createTempDirectory(Files.createDirectories(Path.of("target")), "jobs-" + arguments[0] + "-");
        this.embedded = arguments[0].equals("embedded");
        JavaCommand command = JavaCommand.of(JobNode.class)
                .withoutOptions()
                .options(JVM_OPTIONS.split(" "))
                .arguments(jobs.getName())
                .arguments(more);
        this.processes = ProcessCluster.of(embedded ? NODES.size() : replicas, directory, command);
        processes.nodes().forEach(node -> node.set("node", processes.pid(node)));
        processes.set(List.of(
                "omnipaxos.mode=" + arguments[0],
                "omnipaxos.cluster-id=" + directory.getFileName(),
                "url=" + arguments[1],
                "directory=" + directory,
                "spring.main.banner-mode=off"));
        if (embedded) {
            processes.connect(Listener.PEER_SERVER);
        } else {
            processes.set("omnipaxos.database.initialize-schema", "always");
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
        nodes.forEach(node -> processes.node(node).startPiped());
        for (int node : nodes) {
            var _ = token(node);
        }
    }

    void signal(int node, String name) {
        process(node).signal(name);
    }

    void stop(int node, String signal) {
        signal(node, signal);
        process(node).awaitExit();
    }

    int awaitLeader() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (System.nanoTime() < deadline) {
            for (ProcessNode node : processes.nodes()) {
                if (node.isAlive() && token(processes.pid(node)) != 0) {
                    return processes.pid(node);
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
        process(node).input().println(question);
        String response = process(node).output().readLine();
        if (response == null) {
            throw new IllegalStateException("Node " + node + " has ended; see its log in " + directory);
        }
        return response;
    }

    private ChildProcess process(int node) {
        return processes.node(node).process();
    }

    @Override
    public void close() {
        processes.close();
    }
}
