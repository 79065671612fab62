package io.omnipaxos.sample.cluster;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.sample.cluster.SampleHttp.Answer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** One process of the packaged application, over all its starts. */
public final class SampleProcess implements AutoCloseable {

    private final int port;
    private final Path log;
    private final List<String> arguments;
    private final SampleHttp http;
    private List<String> application = List.of("-jar", System.getProperty("sample.jar"));
    private ChildProcess process;

    public SampleProcess(int port, Path log, List<String> arguments) {
        this.port = port;
        this.log = log;
        this.arguments = arguments;
        this.http = new SampleHttp("http://127.0.0.1:" + port);
    }

    /**
     * From the next start on it runs another application than the packaged one.
     *
     * @param arguments of {@code java} that say which
     */
    public void run(List<String> arguments) {
        application = arguments;
    }

    /** Starts the process, with additional arguments for this start only. */
    public void start(String... once) {
        List<String> command = ChildProcess.java();
        command.addAll(application);
        command.add("--server.port=" + port);
        command.add("--spring.main.banner-mode=off");
        command.addAll(arguments);
        command.addAll(List.of(once));
        process = ChildProcess.start(new ProcessBuilder(command), log);
    }

    public int port() {
        return port;
    }

    public SampleHttp http() {
        return http;
    }

    public Answer get(String path) {
        return http.get(path);
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public long processId() {
        return process.pid();
    }

    /** SIGKILL. */
    public void kill() {
        process.kill();
    }

    /** SIGTERM. */
    public void terminate() {
        process.terminate();
    }

    public void pause() {
        process.pause();
    }

    public void resume() {
        process.resume();
    }

    /** Returns the exit code. */
    public int awaitExit(Duration patience) {
        return process.awaitExit(patience);
    }

    /** The end of what it wrote. */
    public String tail() {
        return ChildProcess.tail(log);
    }

    public Path log() {
        return log;
    }

    /** Ends it and what it started. */
    @Override
    public void close() {
        if (isAlive()) {
            process.close();
        }
    }
}
