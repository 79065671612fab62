package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.node.runtime.Log;
import io.omnipaxos.internal.node.runtime.LogStatus;
import io.omnipaxos.internal.node.runtime.NodeContext;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.transport.Transport;
import java.util.function.Supplier;

/** Opens a log that the nodes replicate with OmniPaxos. */
public final class EmbeddedSource implements Log.Source {

    /**
     * In election timeouts: how long commands and reads wait for a leader. A node whose server takes no more requests, because it
     * is shutting down, learns of the next leader from the responses of its next heartbeat round.
     */
    private static final int LEADER_WAIT = 2;

    private final Supplier<? extends Storage> storages;
    private final Transport transport;
    private final Elections elections;
    private final ReplicaView view;

    public EmbeddedSource(
            NodeContext node, Supplier<? extends Storage> storages, Transport transport, Elections elections) {
        this.storages = storages;
        this.transport = transport;
        this.elections = elections;
        this.view = new ReplicaView(node.settings(), node.host(), node.view());
    }

    @Override
    public Log.Opener prepare() {
        Storage storage = storages.get();
        return node -> {
            try {
                return open(node, storage);
            } catch (Throwable failure) {
                try {
                    transport.close();
                } finally {
                    storage.close();
                }
                throw failure;
            }
        };
    }

    private NodeRuntime open(NodeContext node, Storage opened) {
        NodeSettings settings = node.settings();
        ConfigurationChecks.checkMessageSize(settings, opened);
        SerializedStorage storage = new SerializedStorage(opened);
        Restoration restoration = new Restoration(settings, storage, node.host());
        storage.write(WriteBatch.bootCounter(storage.state().bootCounter() + 1));
        long boot = ReplicaStepper.boot(storage);
        ConfiguredMembership membership = new ConfiguredMembership(node, view, transport);
        Announcements announcements = new Announcements(settings, node.services(), node.directory(), membership, boot);
        Log.Parameters parameters = new Log.Parameters(
                boot,
                announcements,
                settings.tickInterval().multipliedBy(settings.resendTicks()),
                // While a leader has its lease, a message and the repair of its loss take less.
                settings.leaseDuration().multipliedBy(2),
                settings.electionTimeout().multipliedBy(LEADER_WAIT));
        return new NodeRuntime(
                node,
                parameters,
                runtime -> new EmbeddedLog(
                        runtime, view, elections, transport, storage, opened, restoration, announcements, membership));
    }

    @Override
    public LogStatus status(boolean running) {
        return view.logStatus(elections.title(), transport, running);
    }
}
