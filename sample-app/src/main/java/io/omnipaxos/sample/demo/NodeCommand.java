package io.omnipaxos.sample.demo;

import io.omnipaxos.sample.SampleApplication;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command lines of the demo's nodes: this very application, once more, with a pid and peers. */
final class NodeCommand {

    /** Three nodes shall be no burden to a laptop. */
    private static final List<String> LIGHT = List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private final List<Integer> ports;
    private final Path directory;

    NodeCommand(List<Integer> ports, Path directory) {
        this.ports = ports;
        this.directory = directory.toAbsolutePath().normalize();
    }

    URI url(long pid) {
        return URI.create("http://127.0.0.1:" + port(pid));
    }

    Path log(long pid) {
        return directory.resolve("node-" + pid + ".log");
    }

    List<String> line(long pid) {
        List<String> line = new ArrayList<>();
        line.add(java());
        line.addAll(LIGHT);
        line.addAll(application(System.getProperty("java.class.path")));
        line.add("--server.port=" + port(pid));
        line.add("--omnipaxos.pid=" + pid);
        line.add("--omnipaxos.node-name=Node " + pid);
        for (long peer = 1; peer <= ports.size(); peer++) {
            if (peer != pid) {
                line.add("--omnipaxos.peers." + peer + "=" + url(peer));
            }
        }
        line.add("--omnipaxos.storage.directory=" + directory.resolve("node-" + pid));
        line.add("--omnipaxos.dashboard.enabled=true");
        line.add("--omnipaxos.dashboard.show-details=always");
        // Enables the live view's actions. Like the demo's own, they have no login, and are reachable from this machine
        // only.
        line.add("--management.endpoint.omnipaxos.access=unrestricted");
        line.add("--sample.named-jobs=true");
        line.add("--sample.tenants=true");
        // The shortest period whose runs are recorded, and so appear in the live view of every node.
        line.add("--sample.settlement.interval=10s");
        // One thread per job, so that a job that waits for a write does not delay the others.
        line.add("--spring.task.scheduling.pool.size=4");
        line.add("--sample.parent-process=" + ProcessHandle.current().pid());
        line.add("--spring.main.banner-mode=off");
        return List.copyOf(line);
    }

    private int port(long pid) {
        return ports.get(Math.toIntExact(pid - 1));
    }

    private static String java() {
        return ProcessHandle.current()
                .info()
                .command()
                .orElseGet(() ->
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
    }

    /** From a jar as it is delivered, or from the classes that a build tool or an editor runs. */
    static List<String> application(String classPath) {
        // Several entries are no path, and on Windows cannot even be made one.
        return !classPath.contains(File.pathSeparator) && Files.isRegularFile(Path.of(classPath))
                ? List.of("-jar", classPath)
                : List.of("-cp", classPath, SampleApplication.class.getName());
    }
}
