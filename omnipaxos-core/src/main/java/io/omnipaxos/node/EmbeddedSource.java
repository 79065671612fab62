package io.omnipaxos.node;

import io.omnipaxos.apply.AppliedState;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.transport.MessageCounts;
import io.omnipaxos.transport.PeerConnection;
import io.omnipaxos.transport.Transport;
import java.util.Map;
import java.util.function.Supplier;

/** Opens a log that the nodes replicate with OmniPaxos. */
record EmbeddedSource(Supplier<? extends Storage> storages, Transport transport, Elections elections)
        implements RunningLog.Source {

    @Override
    public RunningLog.Opener prepare() {
        Storage storage = storages.get();
        return node -> open(node, storage);
    }

    private RunningLog open(RunningLog.Node node, Storage storage) {
        try {
            ConfigurationChecks.checkMessageSize(node.settings(), storage);
            return new RunningNode(
                    node.settings(),
                    node.host(),
                    elections,
                    node.view(),
                    node.leadership(),
                    transport,
                    storage,
                    new AppliedState(node.services()),
                    node.observers(),
                    node.broken());
        } catch (Throwable failure) {
            try {
                transport.close();
            } finally {
                storage.close();
            }
            throw failure;
        }
    }

    @Override
    public String election() {
        return elections.title();
    }

    @Override
    public MessageCounts messages() {
        return transport.messages();
    }

    @Override
    public Map<Long, PeerConnection> connections() {
        return transport.connections();
    }
}
