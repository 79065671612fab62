package io.omnipaxos.internal.members;

import io.omnipaxos.spring.binding.StorageDirectory;
import io.omnipaxos.spring.transport.HttpTransportSettings;
import io.omnipaxos.spring.transport.MembersClient;
import io.omnipaxos.spring.transport.PeerFailure;
import io.omnipaxos.spring.transport.PeerSecurity;
import io.omnipaxos.storage.StorageException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives a pod's storage directory and cluster id. Only a new cluster takes its id from the pod's name: an existing one keeps its id,
 * which is in its files, its messages and its fencing rows.
 */
public final class PodStorage {

    static final String CLUSTER_ID = "omnipaxos.cluster-id";

    private static final Logger LOG = LoggerFactory.getLogger(PodStorage.class);
    private static final String DEFAULT_ID = "omnipaxos";
    private static final String DIRECTORY = "omnipaxos.storage.directory";
    private static final String ID_FILE = "cluster-id";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final DerivedProperties properties;
    private final long pid;

    PodStorage(DerivedProperties properties, long pid) {
        this.properties = properties;
        this.pid = pid;
    }

    /** Stores a derived id. Called before the storage is opened, so that data without this file has not used one. */
    public static void recordId(Path directory, String clusterId) {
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

    void derive(Pod pod, Path volume, List<URI> peers) {
        String written = properties.written(DIRECTORY);
        // The keys in Redis contain the id, so there is nothing to read it from.
        if (!"file".equalsIgnoreCase(Objects.requireNonNullElse(properties.written("omnipaxos.storage.type"), "file"))
                || StorageDirectory.fault(written) != null) {
            return;
        }
        String configuredId = properties.written(CLUSTER_ID);
        Path directory =
                StorageDirectory.of(written, defaultDirectory(Objects.requireNonNullElse(configuredId, DEFAULT_ID)));
        if (written == null && !hasLog(directory)) {
            // A subdirectory, because the root of a volume may belong to another user.
            boolean mounted = Files.isDirectory(volume);
            directory = mounted ? volume.resolve("omnipaxos") : defaultDirectory(pod.clusterId());
            if (mounted) {
                properties.setDefault(DIRECTORY, directory);
            }
        }
        if (configuredId == null) {
            deriveId(pod.clusterId(), directory, peers);
        }
    }

    private void deriveId(String derived, Path directory, List<URI> peers) {
        String id = recordedId(directory);
        if (id == null) {
            id = hasLog(directory) || hasDefaultId(peers) ? DEFAULT_ID : derived;
        }
        if (!id.equals(derived)) {
            LOG.warn(
                    "This cluster keeps its id '{}' instead of '{}'. Set omnipaxos.cluster-id={}, so that a pod with an empty volume always finds it",
                    id,
                    derived,
                    id);
        }
        if (!id.equals(DEFAULT_ID)) {
            properties.setDefault(CLUSTER_ID, id);
        }
    }

    private Path defaultDirectory(String clusterId) {
        return Path.of("omnipaxos", clusterId, String.valueOf(pid));
    }

    private static boolean hasLog(Path directory) {
        String[] segments = directory.toFile().list((parent, name) -> name.endsWith(".segment"));
        return segments != null && segments.length > 0;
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
    private boolean hasDefaultId(List<URI> peers) {
        String secret = properties.secret("omnipaxos.transport.shared-secret");
        String path = Objects.requireNonNullElse(properties.written("omnipaxos.transport.path"), "/omnipaxos");
        if (secret == null || !path.matches("/.*[^/]")) {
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
