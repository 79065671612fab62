package io.omnipaxos.internal.autoconfigure.members;

import io.omnipaxos.effect.Membership;
import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.http.settings.HttpTransportSettings;
import io.omnipaxos.internal.http.client.MembersClient;
import io.omnipaxos.internal.http.client.PeerFailure;
import io.omnipaxos.internal.log.embedded.NodeFiles;
import io.omnipaxos.internal.spring.binding.StorageDirectory;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives a pod's storage directory and cluster id. Only a new cluster takes its id from the pod's name: an existing one keeps its id,
 * which is in its files, its messages and its fencing rows.
 */
public final class PodStorage {

    private static final Logger LOG = LoggerFactory.getLogger(PodStorage.class);
    private static final String CLUSTER_ID = "omnipaxos.cluster-id";
    private static final String DEFAULT_ID = "omnipaxos";
    private static final String DIRECTORY = "omnipaxos.storage.directory";
    private static final String ID_FILE = "cluster-id";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final DerivedProperties properties;
    private final Pod pod;
    private final long pid;
    private final int founders;

    /** Null if the id is configured, or if empty pods cannot derive another one. Then no second cluster can form. */
    private @Nullable String clusterId;

    /** @param founders how many members would create a cluster if they were empty, or 0 if they would only join one */
    PodStorage(DerivedProperties properties, Pod pod, long pid, int founders) {
        this.properties = properties;
        this.pod = pod;
        this.pid = pid;
        this.founders = founders;
    }

    void derive(Path volume, List<URI> peers) {
        String written = properties.written(DIRECTORY);
        // The keys in Redis contain the id, so there is nothing to read it from.
        if (!"file".equalsIgnoreCase(Objects.requireNonNullElse(properties.written("omnipaxos.storage.type"), "file"))
                || StorageDirectory.fault(written) != null) {
            return;
        }
        String configuredId = properties.written(CLUSTER_ID);
        Path directory = StorageDirectory.of(
                written, NodeFiles.defaultDirectory(Objects.requireNonNullElse(configuredId, DEFAULT_ID), pid));
        if (written == null && !NodeFiles.hasLog(directory)) {
            directory = NodeFiles.defaultDirectory(Objects.requireNonNullElseGet(configuredId, pod::clusterId), pid);
            if (!NodeFiles.hasLog(directory) && Files.isDirectory(volume)) {
                // A subdirectory, because the root of a volume may belong to another user.
                directory = volume.resolve("omnipaxos");
                properties.setDefault(DIRECTORY, directory);
            }
        }
        if (configuredId == null) {
            deriveId(directory, peers);
        }
    }

    private void deriveId(Path directory, List<URI> peers) {
        String secret = properties.secret("omnipaxos.transport.shared-secret");
        boolean canAsk = secret != null
                && properties.written("omnipaxos.transport.ssl-bundle") == null
                && peers.stream().allMatch(peer -> peer.getScheme().equalsIgnoreCase("http"));
        String ofNewCluster = canAsk ? pod.clusterId() : DEFAULT_ID;
        String id = recordedId(directory);
        if (id == null) {
            id = secret == null || !canAsk || NodeFiles.hasLog(directory) || hasDefaultId(peers, secret)
                    ? DEFAULT_ID
                    : ofNewCluster;
        }
        if (!id.equals(ofNewCluster)) {
            LOG.warn(
                    "This cluster keeps its id '{}' instead of '{}'. Set omnipaxos.cluster-id={}, so that a pod with an empty volume always finds it",
                    id,
                    ofNewCluster,
                    id);
        }
        if (!id.equals(DEFAULT_ID)) {
            properties.setDefault(CLUSTER_ID, id);
        }
        clusterId = id.equals(DEFAULT_ID) && !canAsk ? null : id;
    }

    /** Opens the storage, unless empty pods could form a second cluster under the pod's id, of which this node would never hear. */
    public Storage open(Path directory, Supplier<Storage> opener) {
        String id = clusterId;
        if (id != null && !id.equals(DEFAULT_ID)) {
            recordId(directory, id);
        }
        Storage storage = opener.get();
        Membership stored = storage.state().membership();
        if (id != null
                && !id.equals(pod.clusterId())
                && stored != null
                && 2 * stored.configuration().nodes().size() <= founders) {
            storage.close();
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "The cluster '" + id + "' is to grow to " + founders
                            + " members, but the new pods alone could form another one",
                    "Set omnipaxos.cluster-id=" + id
                            + " on all pods. Delete the volumes of new pods that have started without it.")));
        }
        return storage;
    }

    /** Precedes the first write to the storage, so that data without this file has the default id. */
    static void recordId(Path directory, String clusterId) {
        try {
            if (recordedId(directory) == null) {
                Files.writeString(
                        Files.createDirectories(directory).resolve(ID_FILE),
                        clusterId,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.SYNC);
            }
        } catch (IOException failure) {
            throw new StorageException(
                    "cannot write to " + directory
                            + "; let the application's user write to the volume, for example with fsGroup",
                    failure);
        }
    }

    private static @Nullable String recordedId(Path directory) {
        try {
            String id = Files.readString(directory.resolve(ID_FILE)).strip();
            return id.isEmpty() ? null : id;
        } catch (IOException missing) {
            return null;
        }
    }

    /** An empty pod may belong to a cluster that was created with a list of peers. A node with another id refuses the request. */
    private boolean hasDefaultId(List<URI> peers, String secret) {
        String path = Objects.requireNonNullElse(properties.written("omnipaxos.transport.path"), "/omnipaxos");
        if (!path.matches("/.*[^/]") || secret.length() < PeerSecurity.LEAST_SECRET_LENGTH) {
            return false;
        }
        PeerSecurity security =
                new PeerSecurity(secret, properties.secret("omnipaxos.transport.shared-secret-previous"), null);
        var settings =
                new HttpTransportSettings(DEFAULT_ID, pid, path, TIMEOUT, TIMEOUT, TIMEOUT, 1 << 20, security, false);
        return peers.stream().anyMatch(peer -> responds(settings, peer));
    }

    private static boolean responds(HttpTransportSettings settings, URI peer) {
        try (MembersClient client = new MembersClient(settings)) {
            client.ask(peer);
            return true;
        } catch (PeerFailure absentOrRefused) {
            return false;
        }
    }
}
