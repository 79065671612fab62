package io.omnipaxos.benchmarks.cluster;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** The usual stack of jgroups-raft over TCP, with its log in files that are synced, or in memory. */
final class JGroupsRaftMember implements Member {

    private static final long TIMEOUT_MILLIS = 500;
    private static final long HEARTBEAT_MILLIS = 100;

    private final JChannel channel;
    private final RaftHandle raft;

    /** Counts the commands. */
    private static final class Counter implements StateMachine {
        private static final byte[] NOTHING = {};

        private long count;

        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            count++;
            return NOTHING;
        }

        @Override
        public void readContentFrom(DataInput source) throws IOException {
            count = source.readLong();
        }

        @Override
        public void writeContentTo(DataOutput target) throws IOException {
            target.writeLong(count);
        }
    }

    /** @param sameTimeout whether it detects failures with the timeout and heartbeat interval of OmniPaxos, instead of its defaults */
    JGroupsRaftMember(MemberSettings settings, boolean sameTimeout) throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        TCP transport = new TCP();
        transport.setBindAddress(loopback);
        transport.setBindPort(settings.port());
        transport.setPortRange(0);
        TCPPING ping = new TCPPING();
        ping.setInitialHosts2(settings.ports().stream()
                .map(port -> new org.jgroups.stack.IpAddress(loopback, port))
                .collect(Collectors.toList()));
        ping.setPortRange(0);
        RAFT protocol = new RAFT()
                .members(settings.ports().stream().map(String::valueOf).toList())
                .raftId(String.valueOf(settings.port()))
                .logClass((settings.durable() ? FileBasedLog.class : InMemoryLog.class).getName())
                .logDir(settings.directory().toString())
                .logUseFsync(settings.durable());
        FD_ALL3 heartbeats = new FD_ALL3();
        VERIFY_SUSPECT2 verification = new VERIFY_SUSPECT2();
        if (sameTimeout) {
            heartbeats.setTimeout(TIMEOUT_MILLIS).setInterval(HEARTBEAT_MILLIS);
            verification.setTimeout(TIMEOUT_MILLIS);
        }
        channel = new JChannel(
                transport,
                ping,
                new MERGE3(),
                new FD_SOCK2().setBindAddress(loopback),
                heartbeats,
                verification,
                new NAKACK2().useMcastXmit(false),
                new UNICAST3(),
                new STABLE(),
                new NO_DUPES(),
                new GMS().setJoinTimeout(2000),
                new UFC(),
                new FRAG4(),
                new ELECTION(),
                protocol,
                new REDIRECT());
        transport.getDiagnosticsHandler().setEnabled(false);
        channel.name(String.valueOf(settings.port()));
        raft = new RaftHandle(channel, new Counter()).raftId(String.valueOf(settings.port()));
        channel.connect("benchmark");
    }

    @Override
    public boolean isLeader() {
        return raft.isLeader();
    }

    @Override
    public CompletableFuture<?> append(byte[] command) {
        try {
            return raft.setAsync(command, 0, command.length);
        } catch (Exception refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    @Override
    public void close() {
        channel.close();
    }
}
