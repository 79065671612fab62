package io.omnipaxos.faults.cluster;

import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.workload.MovedJobs;
import io.omnipaxos.faults.workload.OnceWork;
import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.Relay;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.springframework.util.FileSystemUtils;

/** One node, over all starts of its process. */
public final class Node {

    private final String name;
    private final Path directory;
    private final Properties properties = new Properties();
    private final List<Relay> links = new ArrayList<>();
    private Release release;
    private ChildProcess process;
    private int starts;
    private int version;
    private int previousVersion;
    private int layout;
    private Path javaHome;
    private Class<?> application = NodeApplication.class;

    Node(String name, Path directory, Release release) {
        this.name = name;
        this.directory = directory;
        this.release = release;
    }

    public String name() {
        return name;
    }

    /** Returns the source of the events that the current process records. */
    public String source() {
        return name + "." + starts;
    }

    /** Returns the relays to and from its peers, or the one to its database. */
    public List<Relay> links() {
        return links;
    }

    public ChildProcess process() {
        return process;
    }

    /** Returns the address of its web server, which no relay affects. Only the shop has one. */
    public URI url() {
        return URI.create("http://127.0.0.1:" + properties.getProperty("server.port"));
    }

    public Path log() {
        return directory.resolve("log");
    }

    public Release release() {
        return release;
    }

    /** Selects the release for the next start. */
    public void install(Release release) {
        this.release = release;
    }

    public int version() {
        return version;
    }

    /** Returns the version before the last change. */
    public int previousVersion() {
        return previousVersion;
    }

    /** Selects another version of the application for the next start. Each change also moves the {@link MovedJobs}. */
    public void switchVersion(int next) {
        previousVersion = version;
        version = next;
        layout = 1 - layout;
    }

    void useJava(Path javaHome) {
        this.javaHome = javaHome;
    }

    void useApplication(Class<?> application) {
        this.application = application;
    }

    public void set(String property, Object value) {
        properties.setProperty(property, value.toString());
    }

    void start() throws IOException {
        starts++;
        set("node.source", source());
        set(MovedJobs.VERSION, layout);
        set(OnceWork.VERSION, version);
        Files.createDirectories(directory);
        try (OutputStream file = Files.newOutputStream(directory.resolve("application.properties"))) {
            properties.store(file, null);
        }
        List<String> command = ChildProcess.java();
        if (javaHome != null) {
            command.set(0, javaHome.resolve("bin/java").toString());
        }
        command.addAll(List.of(
                "-XX:+ExitOnOutOfMemoryError",
                // Saves a sixth of each start. The other tests verify the same classes.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-cp",
                release.classPath().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                application.getName()));
        process = ChildProcess.start(new ProcessBuilder(command).directory(directory.toFile()), log());
    }

    public void activate(Condition condition) throws IOException {
        Files.createFile(condition.file(directory));
    }

    public void deactivate(Condition condition) throws IOException {
        Files.delete(condition.file(directory));
    }

    Path storage() {
        return directory.resolve("storage");
    }

    public void deleteStorage() throws IOException {
        FileSystemUtils.deleteRecursively(storage());
    }
}
