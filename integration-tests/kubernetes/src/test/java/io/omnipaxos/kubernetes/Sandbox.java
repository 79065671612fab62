package io.omnipaxos.kubernetes;

import io.omnipaxos.fixtures.ChildProcess;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a container has to itself: an address, a host name, {@code /etc} and {@code /var/lib}. Its hosts file also stands for DNS.
 * Users, resource limits, read-only roots and network policies are not enforced.
 */
final class Sandbox implements AutoCloseable {

    private static final AtomicInteger NUMBERS = new AtomicInteger(1);

    final String hostName;
    final String address;
    final Path directory;

    private final String network;
    private String hosts = "";

    Sandbox(String group, String hostName) {
        int number = NUMBERS.incrementAndGet();
        this.hostName = hostName;
        this.address = "10.200." + number / 200 + "." + (number % 200 + 2);
        this.network = "pod" + number;
        this.directory = Machine.WORK.resolve(group).resolve(number + "-" + hostName);
        Machine.write(directory.resolve("etc/nsswitch.conf"), "hosts: files\n");
        Machine.shell("""
                cp -RL /etc/passwd /etc/ld.so.cache '%3$s/etc'
                for java in /etc/java*; do [ ! -e "$java" ] || cp -R "$java" '%3$s/etc'; done
                ip netns add %1$s
                ip link add %1$s master pods up type veth peer name eth0 netns %1$s
                nsenter --net=/run/netns/%1$s sh -ec 'ip link set lo up; ip address add %2$s/16 dev eth0; ip link set eth0 up'
                """.formatted(network, address, directory));
    }

    synchronized void resolve(Stream<String> entries) {
        String next = entries.collect(Collectors.joining("\n", "127.0.0.1 localhost\n", "\n"));
        if (!next.equals(hosts)) {
            hosts = next;
            Machine.write(directory.resolve("etc/hosts"), hosts);
        }
    }

    /** @param mounts directories by their path in the container, below {@code /etc} or {@code /var/lib} */
    ChildProcess start(String image, Map<String, String> variables, Map<String, Path> mounts) {
        StringBuilder script =
                new StringBuilder("hostname " + hostName + "; mount --bind etc /etc; mount -t tmpfs none /var/lib; ");
        // A node refuses to store its files below the temporary directory, where the repository may be.
        script.append("mkdir /var/lib/work; mount --bind . /var/lib/work; cd /var/lib/work; ");
        mounts.forEach((target, source) ->
                script.append("mkdir -p '%1$s' '%2$s'; mount --bind '%1$s' '%2$s'; ".formatted(source, target)));
        ProcessBuilder command = new ProcessBuilder(
                "nsenter",
                "--net=/run/netns/" + network,
                "unshare",
                "--uts",
                "--mount",
                "sh",
                "-ec",
                script + "exec \"$@\"",
                "sh");
        command.command().addAll(Image.command(image));
        command.environment().keySet().retainAll(Set.of("PATH"));
        command.environment()
                .putAll(Map.of(
                        "HOSTNAME",
                        hostName,
                        Journal.VARIABLE,
                        directory.resolveSibling(Journal.FILE).toString()));
        command.environment().putAll(variables);
        return ChildProcess.start(command.directory(directory.toFile()), log());
    }

    Path log() {
        return directory.resolve("container.log");
    }

    /** A disconnected sandbox loses all packets without notice. */
    void setConnected(boolean connected) {
        Machine.shell("ip link set " + network + (connected ? " master pods" : " nomaster"));
    }

    @Override
    public void close() {
        Machine.shell("ip link delete " + network + "; ip netns delete " + network);
    }
}
