package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.directory.NodeInfo;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.node.Standby;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives names to pids. */
record Nodes(NodeDirectory directory) {

    /**
     * @param version the version of this library
     * @param reachable whether this node's last attempt to reach it succeeded; always true in database mode
     * @param standby null unless it is on standby
     */
    @StableJson
    record Member(
            long pid,
            String name,
            @Nullable String version,
            @Nullable String applicationVersion,
            @Nullable String startedAt,
            @Nullable String uptime,
            boolean reachable,
            @Nullable OnStandby standby) {}

    /** See {@link Standby.Node}. */
    @StableJson
    record OnStandby(String since, boolean workLeft) {}

    Node of(long pid) {
        return new Node(
                pid,
                directory
                        .find(pid)
                        .map(NodeInfo::name)
                        .filter(name -> !name.equals(Long.toString(pid)))
                        .orElse("node " + pid));
    }

    @Nullable
    Node orNull(@Nullable Long pid) {
        return pid == null ? null : of(pid);
    }

    /** The recorded name comes first, because a pid can have moved to another host since the run. */
    Node of(RunRecord run) {
        return of(run.claim().node(), run.host());
    }

    Node of(long pid, @Nullable String recordedName) {
        return recordedName == null || recordedName.isEmpty() ? of(pid) : new Node(pid, recordedName);
    }

    List<Member> members(NodeStatus status, boolean embedded, List<Standby.Node> standby, Instant now) {
        return status.configuration().nodes().stream()
                .sorted()
                .map(pid -> {
                    Optional<NodeInfo> info = directory.find(pid);
                    boolean reachable = !embedded
                            || pid == status.pid()
                            || status.peers().stream().anyMatch(peer -> peer.pid() == pid && peer.reachable());
                    Instant started = info.map(NodeInfo::startedAt).orElse(null);
                    return new Member(
                            pid,
                            of(pid).name(),
                            info.map(NodeInfo::libraryVersion).orElse(null),
                            info.map(NodeInfo::applicationVersion).orElse(null),
                            Texts.time(started),
                            reachable ? Texts.age(started, now) : null,
                            reachable,
                            standby.stream()
                                    .filter(node -> node.pid() == pid)
                                    .map(node -> new OnStandby(node.since().toString(), node.workLeft()))
                                    .findAny()
                                    .orElse(null));
                })
                .toList();
    }
}
