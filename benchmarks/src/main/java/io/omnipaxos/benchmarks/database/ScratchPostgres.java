package io.omnipaxos.benchmarks.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A PostgreSQL server with default settings on a free loopback port, with its data in a temporary directory. */
public final class ScratchPostgres implements AutoCloseable {

    private static final Path PROGRAMS = Path.of(System.getProperty("postgres", "/usr/lib/postgresql/15/bin"));
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    private final Path directory = Files.createTempDirectory("postgres");
    private final int port;

    /** @param settings that replace the defaults, each as {@code name=value} */
    public ScratchPostgres(String... settings) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        if (ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        run("initdb", "-U", "benchmark", "-A", "trust", "--no-sync");
        String options = Stream.of(settings).map(setting -> " -c " + setting).collect(Collectors.joining());
        run("pg_ctl", "-l", "log", "-o", "-h 127.0.0.1 -k '' -p " + port + options, "start");
    }

    public int port() {
        return port;
    }

    public String url() {
        return url(port);
    }

    /** Returns the URL for a port that leads to such a server. */
    public static String url(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=benchmark";
    }

    private void run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (ROOT) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        command.addAll(List.of(PROGRAMS.resolve(program).toString(), "-D", "data"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(program + " failed: " + output);
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (Files.exists(directory.resolve("data/postmaster.pid"))) {
                run("pg_ctl", "-m", "immediate", "stop");
            }
            FileSystemUtils.deleteRecursively(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
