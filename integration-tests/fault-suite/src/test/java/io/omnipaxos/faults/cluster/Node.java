package io.omnipaxos.faults.cluster;

import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.workload.MovedJobs;
import io.omnipaxos.faults.workload.OnceWork;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** A node of the suite, with the release and the version of the application that it runs. */
public final class Node extends ProcessNode {

    /** The working directory, which has the files of the active conditions. */
    private final Path directory;

    private Release release;
    private int starts;
    private int version;
    private int previousVersion;
    private int layout;
    private Path javaHome;
    private Class<?> application = NodeApplication.class;
    private String databaseUrl;

    Node(String name, Path parent, Release release) {
        super(name, parent, JavaCommand.of(NodeApplication.class));
        this.directory = parent.resolve(name);
        this.release = release;
    }

    /** Returns the source of the events that the current process records. */
    public String source() {
        return name() + "." + starts;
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

    void useDatabase(String url) {
        this.databaseUrl = url;
    }

    @Override
    public void start(String... once) {
        starts++;
        set("node.source", source());
        set(MovedJobs.VERSION, layout);
        set(OnceWork.VERSION, version);
        directory.toFile().mkdirs();
        use(JavaCommand.of(application.getName(), JavaCommand.classPath(release.classPath().stream()))
                .javaHome(javaHome)
                .options("-XX:+ExitOnOutOfMemoryError")
                // Saves a sixth of each start. The other tests verify the same classes.
                .options("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote")
                // The URL can contain a password, and other users can read a command line.
                .variables(Map.of("SPRING_DATASOURCE_URL", databaseUrl))
                .directory(directory));
        super.start(once);
    }

    public void activate(Condition condition) throws IOException {
        Files.createFile(condition.file(directory));
    }

    /** Activates a condition whose file has content. The node never sees a part of it. */
    public void activate(Condition condition, String content) throws IOException {
        Path complete = Files.writeString(directory.resolve("next-condition"), content);
        Files.move(complete, condition.file(directory), StandardCopyOption.ATOMIC_MOVE);
    }

    public void deactivate(Condition condition) throws IOException {
        Files.delete(condition.file(directory));
    }
}
