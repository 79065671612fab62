package io.omnipaxos.internal.spring.node;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.http.client.MembersClient;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.node.StorageFactory;
import io.omnipaxos.spring.node.TransportFactory;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.transport.Transport;
import java.net.URI;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the node of each start, in the configuration that holds: the one in its storage, else the one that a member tells
 * a node that is to join, else the one of the settings.
 */
public final class NodeFactory {

    private static final Logger LOG = LoggerFactory.getLogger(NodeFactory.class);

    private final NodeSettings settings;
    private final StorageFactory storages;
    private final TransportFactory transports;
    private final Supplier<Maker> makers;
    private final Supplier<@Nullable URI> member;
    private final Supplier<MembersClient> clients;

    /** Makes a node that was never started. */
    @FunctionalInterface
    public interface Maker {

        /**
         * Called once for each start.
         *
         * @param storage open; the node closes it
         * @param transport not started, told of the members; the node starts and closes it
         */
        OmniPaxosNode make(NodeSettings settings, Storage storage, Transport transport);
    }

    /**
     * Opens nothing yet.
     *
     * @param settings their configuration counts only if there is no other
     * @param maker makes nodes of what is open
     * @param member the base URL of any member of the cluster to join, null if this node does not join
     * @param clients makes what asks that member
     */
    public NodeFactory(
            NodeSettings settings,
            StorageFactory storages,
            TransportFactory transports,
            Maker maker,
            Supplier<@Nullable URI> member,
            Supplier<MembersClient> clients) {
        this(settings, storages, transports, () -> maker, member, clients);
    }

    /**
     * Creates a factory whose nodes use beans that may in turn depend on the node.
     *
     * @param makers called once for each start, on the starting thread, so it may look up beans
     */
    public NodeFactory(
            NodeSettings settings,
            StorageFactory storages,
            TransportFactory transports,
            Supplier<Maker> makers,
            Supplier<@Nullable URI> member,
            Supplier<MembersClient> clients) {
        this.settings = settings;
        this.storages = storages;
        this.transports = transports;
        this.makers = makers;
        this.member = member;
        this.clients = clients;
    }

    /**
     * Opens the storage.
     *
     * @throws StorageException if it cannot be opened
     * @throws OmniPaxosStartupException if it is the application's own and says no more than a trace
     */
    Preparation prepare() {
        Storage storage = open();
        try {
            // Resolved here because a joining node is created later, on a thread that must not create beans.
            Maker maker = makers.get();
            Membership membership = storage.state().membership();
            if (membership != null) {
                ClusterConfiguration stored = membership.configuration();
                Joining joining = needsAddresses(stored) ? new Joining(settings.pid(), member, clients.get()) : null;
                if (joining == null) {
                    sayWhatHolds(stored);
                }
                // A node that joined has no configured members to compare the stored ones with.
                return new Prepared(
                        maker,
                        storage,
                        member.get() == null
                                ? settings
                                : settings.toBuilder().configuration(stored).build(),
                        joining);
            }
            Joining joining = member.get() == null ? null : new Joining(settings.pid(), member, clients.get());
            return new Prepared(maker, storage, settings, joining);
        } catch (Throwable failure) {
            storage.close();
            throw failure;
        }
    }

    /**
     * The first configuration of a cluster stores no addresses, and members do not call a node that has yet to join. A member does not
     * wait for addresses, because the other members call it.
     */
    private boolean needsAddresses(ClusterConfiguration stored) {
        return member.get() != null
                && !stored.contains(settings.pid())
                && stored.addresses().isEmpty();
    }

    /** That of the application may do anything. */
    private Storage open() {
        Storage storage;
        try {
            storage = storages.open();
        } catch (StorageException | OmniPaxosStartupException told) {
            throw told;
        } catch (RuntimeException failure) {
            OmniPaxosStartupException fault = fault("failed: " + failure);
            fault.initCause(failure);
            throw fault;
        }
        if (storage == null) {
            throw fault("returned null");
        }
        return storage;
    }

    private OmniPaxosStartupException fault(String what) {
        return new OmniPaxosStartupException(List.of(new StartupFault(
                "The StorageFactory of the application, " + storages.getClass().getName() + ", " + what,
                "Correct that bean, or remove it for the storage that the properties below omnipaxos.storage"
                        + " describe.")));
    }

    private void sayWhatHolds(ClusterConfiguration stored) {
        if (member.get() != null
                && stored.id() == 1
                && stored.peersOf(settings.pid()).isEmpty()) {
            throw new OmniPaxosStartupException(
                    List.of(
                            new StartupFault(
                                    "omnipaxos.join is set, but the storage of node " + settings.pid()
                                            + " belongs to a cluster of its own, so it would be a second leader",
                                    "If it has no data to keep, move its storage aside. If the others are to join this node, remove omnipaxos.join.")));
        }
        if (member.get() != null) {
            LOG.info(
                    "Node {} continues with the stored configuration {} of the nodes {} and does not request one"
                            + " from other nodes",
                    settings.pid(),
                    stored.id(),
                    stored.nodes());
            return;
        }
        ClusterConfiguration written = settings.configuration();
        if (written.id() != stored.id()
                || !written.nodes().equals(stored.nodes())
                || !written.quorums().equals(stored.quorums())) {
            LOG.info(
                    "Node {} is using the stored membership: configuration {}, nodes {}, read quorum {}, write quorum {}."
                            + " The properties name configuration {} and nodes {}, and by default supply addresses only",
                    settings.pid(),
                    stored.id(),
                    stored.nodes(),
                    stored.quorums().read(),
                    stored.quorums().write(),
                    written.id(),
                    written.nodes());
        }
    }

    private final class Prepared implements Preparation {

        private final Maker maker;
        private final Storage storage;
        private final NodeSettings known;
        private final @Nullable Joining joining;

        private Prepared(Maker maker, Storage storage, NodeSettings known, @Nullable Joining joining) {
            this.maker = maker;
            this.storage = storage;
            this.known = known;
            this.joining = joining;
        }

        @Override
        public boolean isToJoin() {
            return member.get() != null;
        }

        @Override
        public @Nullable Joining joining() {
            return joining;
        }

        @Override
        public OmniPaxosNode node(@Nullable ClusterConfiguration told) {
            try {
                Membership stored = storage.state().membership();
                if (told == null) {
                    return make(known, stored == null ? known.configuration() : stored.configuration());
                }
                if (stored != null) {
                    SortedMap<Long, String> addresses = new TreeMap<>(told.addresses());
                    addresses.keySet().retainAll(stored.configuration().nodes());
                    return make(known, stored.configuration().withAddresses(addresses));
                }
                // For good: later answers may name a configuration that this log has not reached, with this node in it.
                ClusterConfiguration beginning = beginning(told);
                Membership first = Membership.ofNewStorage(beginning, known.pid());
                storage.write(WriteBatch.membership(first));
                return make(known.toBuilder().configuration(beginning).build(), first.configuration());
            } catch (Throwable failure) {
                storage.close();
                throw failure;
            }
        }

        /**
         * Release 0.1.0 did not store where a node had begun. Its log may end before the configuration that names its storage:
         * then it learns up to that one first.
         */
        private ClusterConfiguration beginning(ClusterConfiguration told) {
            if (!storage.identity().equals(told.storages().get(known.pid()))) {
                return told;
            }
            ClusterConfiguration others = told.without(known.pid());
            if (others.contains(known.pid())) {
                throw new StorageException("configuration " + told.id()
                        + " has this node alone, but its log may lack the last entries that the cluster"
                        + " decided; start the former members and change the members again, with"
                        + " this node and another one");
            }
            return new ClusterConfiguration(
                    told.id() - 1, others.nodes(), others.quorums(), others.addresses(), others.storages());
        }

        private OmniPaxosNode make(NodeSettings began, ClusterConfiguration members) {
            Transport transport = transports.create();
            try {
                transport.members(members);
                return maker.make(began, storage, transport);
            } catch (Throwable failure) {
                transport.close();
                throw failure;
            }
        }

        @Override
        public void discard() {
            if (joining != null) {
                joining.close();
            }
            storage.close();
        }
    }
}
