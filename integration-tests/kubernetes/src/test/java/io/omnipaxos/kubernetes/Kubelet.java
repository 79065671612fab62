package io.omnipaxos.kubernetes;

import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Stands for the kubelets of all nodes, for DNS and for a volume provisioner. */
final class Kubelet {

    private final KubernetesClient client;
    private final SharedIndexInformer<Pod> pods;
    private final SharedIndexInformer<EndpointSlice> endpoints;
    private final SharedIndexInformer<PersistentVolumeClaim> claims;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(12);
    private final Map<String, RunningPod> running = new ConcurrentHashMap<>();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final Set<String> held = ConcurrentHashMap.newKeySet();

    Kubelet(KubernetesClient client) {
        this.client = client;
        this.pods = client.pods().inAnyNamespace().inform();
        this.endpoints =
                client.discovery().v1().endpointSlices().inAnyNamespace().inform();
        this.claims = client.persistentVolumeClaims().inAnyNamespace().inform();
        repeat(this::synchronize);
    }

    List<RunningPod> pods(String namespace) {
        return running.values().stream()
                .filter(pod -> pod.namespace.equals(namespace))
                .sorted(Comparator.comparing(pod -> pod.name))
                .toList();
    }

    /** Keeps the next pod with this name pending, as when its volume cannot be attached. */
    void hold(String namespace, String name, boolean pending) {
        if (pending) {
            held.add(namespace + "/" + name);
        } else {
            held.remove(namespace + "/" + name);
        }
    }

    private Future<?> repeat(Runnable step) {
        return threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        step.run();
                    } catch (KubernetesClientException repeatedWithTheNextStep) {
                        // The API server is down, or an object has changed meanwhile.
                    } catch (RuntimeException | AssertionError failure) {
                        failure.printStackTrace();
                    }
                },
                0,
                100,
                TimeUnit.MILLISECONDS);
    }

    private void synchronize() {
        claims.getStore().list().stream()
                .filter(claim -> seen.add(claim.getMetadata().getUid()))
                .forEach(this::provision);
        for (Pod pod : pods.getStore().list()) {
            String key =
                    pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
            boolean isHeld = held.contains(key) && pod.getMetadata().getDeletionTimestamp() == null;
            if (pod.getSpec().getNodeName() != null
                    && !isHeld
                    && seen.add(pod.getMetadata().getUid())) {
                run(key, pod);
            }
        }
        running.values().forEach(this::resolve);
    }

    private void run(String key, Pod pod) {
        String uid = pod.getMetadata().getUid();
        RunningPod started = new RunningPod(client, pod);
        resolve(started);
        running.put(uid, started);
        CompletableFuture<Void> gone = new CompletableFuture<>();
        Future<?> steps = repeat(() -> {
            Pod current = pods.getStore().getByKey(key);
            if (current != null
                    && current.getMetadata().getUid().equals(uid)
                    && current.getMetadata().getDeletionTimestamp() == null) {
                started.keepRunning();
            } else if (!gone.isDone() && started.stop()) {
                running.remove(uid);
                gone.complete(null);
            }
        });
        Future<?> unused = gone.thenRun(() -> steps.cancel(false));
    }

    /** The pod's own entry is that of a real kubelet. The others follow the endpoint slices, as the cluster's DNS does. */
    private void resolve(RunningPod pod) {
        String domain = "." + pod.namespace + ".svc.cluster.local";
        String own = pod.sandbox.address + (pod.subdomain == null ? "" : "\t" + pod.name + "." + pod.subdomain + domain)
                + "\t" + pod.name;
        Stream<String> peers = endpoints.getStore().list().stream()
                .filter(slice ->
                        slice.getMetadata().getNamespace().equals(pod.namespace) && slice.getEndpoints() != null)
                .flatMap(slice -> slice.getEndpoints().stream()
                        .filter(endpoint -> endpoint.getHostname() != null
                                && !endpoint.getHostname().equals(pod.name)
                                && endpoint.getConditions().getReady())
                        .map(endpoint -> {
                            String name = endpoint.getHostname() + "."
                                    + slice.getMetadata().getLabels().get("kubernetes.io/service-name");
                            return endpoint.getAddresses().get(0) + " " + name + domain + " " + name;
                        }));
        pod.sandbox.resolve(Stream.concat(Stream.of(own), peers.sorted()));
    }

    private void provision(PersistentVolumeClaim claim) {
        String name = "volume-" + claim.getMetadata().getUid();
        client.resource(new PersistentVolumeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .withNewSpec()
                        .withAccessModes(claim.getSpec().getAccessModes())
                        .withCapacity(claim.getSpec().getResources().getRequests())
                        .withNewCsi()
                        .withDriver("directories.example.com")
                        .withVolumeHandle(name)
                        .endCsi()
                        .withNewClaimRef()
                        .withNamespace(claim.getMetadata().getNamespace())
                        .withName(claim.getMetadata().getName())
                        .withUid(claim.getMetadata().getUid())
                        .endClaimRef()
                        .endSpec()
                        .build())
                .create();
    }
}
