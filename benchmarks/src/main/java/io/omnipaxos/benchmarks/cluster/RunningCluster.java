package io.omnipaxos.benchmarks.cluster;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.JavaCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Processes that form a cluster, with a directory for their data that is deleted at the end. */
final class RunningCluster implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 60;
    private static final int GAP_SECONDS = 5;

    private final Path directory;
    private final List<Node> nodes = new ArrayList<>();

    /** What happens to a leader. */
    enum Fault {
        KILL("KILL"),
        PAUSE("STOP"),
        END("TERM");

        private final String signal;

        Fault(String signal) {
            this.signal = signal;
        }

        /** The name on the command line and in the table. */
        String keyword() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Fault of(String keyword) {
            return valueOf(keyword.toUpperCase(Locale.ROOT));
        }
    }

    /** The nodes that make calls. */
    enum Clients {
        LEADER,
        FOLLOWER,
        ALL
    }

    private record Node(List<String> arguments, ChildProcess process) {

        void tell(String order) {
            process.input().println(order);
        }

        String ask(String question) throws IOException {
            tell(question);
            return answer();
        }

        String answer() throws IOException {
            String line = process.output().readLine();
            while (line != null && !line.startsWith(MemberProcess.MARK)) {
                System.err.println(line);
                line = process.output().readLine();
            }
            if (line == null) {
                throw new IllegalStateException("a node ended: " + arguments);
            }
            return line.substring(MemberProcess.MARK.length());
        }
    }

    RunningCluster(Library library, int size, boolean durable) throws IOException {
        directory = Files.createTempDirectory(Path.of("."), "benchmark");
        List<Integer> ports = FreePorts.find(size * library.portsPerNode());
        String joined = ports.stream().map(String::valueOf).collect(Collectors.joining(","));
        try {
            for (int place = 0; place < size; place++) {
                Path own = Files.createDirectories(directory.resolve(String.valueOf(place)));
                nodes.add(start(List.of(
                        library.keyword(), String.valueOf(place), joined, String.valueOf(durable), own.toString())));
            }
            for (Node node : nodes) {
                var _ = node.answer();
            }
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    private static Node start(List<String> arguments) {
        String options = System.getProperty("java-options", "").replace("{place}", arguments.get(1));
        JavaCommand command = JavaCommand.of(
                        MemberProcess.class.getName(),
                        Library.of(arguments.get(0)).classPath())
                .withoutOptions()
                .options(options.isEmpty() ? new String[0] : options.split(" ", -1))
                .options("-Xmx1g")
                .arguments(arguments);
        return new Node(arguments, command.startPiped(ProcessBuilder.Redirect.INHERIT));
    }

    /** Puts load on the node that leads. */
    Result load(int outstanding, int bytes, int seconds) throws IOException, InterruptedException {
        Node leader = leader();
        long before = cpuNanos();
        Result result = Result.parse(leader.ask("load " + outstanding + " " + bytes + " " + seconds));
        return result.withCosts(cpuNanos() - before, result.allocated());
    }

    /**
     * Lets something happen to the leader, and makes it well again.
     *
     * @param warmUpSeconds for how long the client commits before: in the first seconds after a start the compilers of the
     *     JVMs take most of the processors
     * @return for how long a client in another node got nothing committed, in milliseconds
     */
    long interruption(Fault fault, int warmUpSeconds) throws IOException, InterruptedException {
        Node leader = leader();
        Node client = followerOf(leader);
        client.tell("gap " + warmUpSeconds + " " + GAP_SECONDS);
        TimeUnit.SECONDS.sleep(warmUpSeconds + 1);
        leader.process().signal(fault.signal);
        long gap = Long.parseLong(client.answer());
        if (fault == Fault.PAUSE) {
            leader.process().signal("CONT");
        } else {
            leader.process().awaitExit();
            Node again = start(leader.arguments());
            nodes.set(nodes.indexOf(leader), again);
            var _ = again.answer();
        }
        return gap;
    }

    /** Sends SIGTERM to the leader after some seconds, and returns for how many milliseconds no node was the leader. */
    long leaderlessAtShutdown(int seconds) throws IOException, InterruptedException {
        Node leader = leader();
        TimeUnit.SECONDS.sleep(seconds - 1);
        nodes.forEach(node -> node.tell("until " + !node.equals(leader) + " 2"));
        TimeUnit.SECONDS.sleep(1);
        leader.process().signal(Fault.END.signal);
        long ended = Long.parseLong(leader.answer());
        long began = Long.MAX_VALUE;
        for (Node node : nodes) {
            if (!node.equals(leader)) {
                began = Math.min(began, Long.parseLong(node.answer()));
            }
        }
        if (began == Long.MAX_VALUE) {
            throw new IllegalStateException("no node took over within a second");
        }
        return began - ended;
    }

    /**
     * Runs a {@link LockLoad}, and returns the pairs per second of all its nodes.
     *
     * @param key in which {@code @} stands for the node
     */
    double locks(Clients clients, int threads, String key, boolean awaitRelease, int seconds)
            throws IOException, InterruptedException {
        Node leader = leader();
        List<Node> callers = switch (clients) {
            case LEADER -> List.of(leader);
            case FOLLOWER -> List.of(followerOf(leader));
            case ALL -> nodes;
        };
        for (Node node : callers) {
            node.tell("locks " + threads + " " + key.replace("@", "n" + nodes.indexOf(node)) + " " + awaitRelease + " "
                    + seconds);
        }
        double rate = 0;
        for (Node node : callers) {
            rate += Double.parseDouble(node.answer());
        }
        return rate;
    }

    List<String> askAll(String question) throws IOException {
        List<String> answers = new ArrayList<>();
        for (Node node : nodes) {
            answers.add(node.ask(question));
        }
        return answers;
    }

    void askFirst(String question) throws IOException {
        var _ = nodes.get(0).ask(question);
    }

    /** Kills the leader, and returns the nanoseconds until a follower has committed a command. */
    long killLeader() throws IOException, InterruptedException {
        Node leader = leader();
        long killed = System.nanoTime();
        leader.process().kill();
        var _ = followerOf(leader).ask("commit");
        return System.nanoTime() - killed;
    }

    WakeUps countWakeUps() {
        return new WakeUps(nodes.stream().map(node -> node.process().pid()).toList());
    }

    /** Processor time of all nodes so far. */
    long cpuNanos() throws IOException {
        long sum = 0;
        for (Node node : nodes) {
            sum += Long.parseLong(node.ask("cpu"));
        }
        return sum;
    }

    private Node followerOf(Node leader) {
        return nodes.get(nodes.get(0).equals(leader) ? 1 : 0);
    }

    private Node leader() throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
            for (Node node : nodes) {
                if (Boolean.parseBoolean(node.ask("leads"))) {
                    return node;
                }
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        throw new IllegalStateException("nobody leads");
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.process().input().close());
        for (Node node : nodes) {
            if (!node.process().exitsWithin(Duration.ofSeconds(10))) {
                node.process().kill();
            }
        }
        deleteFiles();
    }

    private void deleteFiles() {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
