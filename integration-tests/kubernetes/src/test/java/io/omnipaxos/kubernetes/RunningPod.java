package io.omnipaxos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnipaxos.fixtures.ChildProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A pod with one container. By default, it is restarted ten seconds after it exits, and of its probes only readiness is run. */
final class RunningPod {

    final String namespace;
    final String name;
    final String subdomain;
    final Sandbox sandbox;

    private final KubernetesClient client;
    private final Pod pod;
    private final Container container;

    private volatile ChildProcess process;
    private volatile boolean ready;
    private volatile Instant startedAt = Instant.MIN;
    private volatile Duration backOff = Duration.ofSeconds(10);
    private Instant exitedAt;
    private Instant probeAt = Instant.MIN;
    private Instant killAt;
    private int failedProbes;
    private Boolean reported;

    RunningPod(KubernetesClient client, Pod pod) {
        this.client = client;
        this.pod = pod;
        this.namespace = pod.getMetadata().getNamespace();
        this.name = pod.getMetadata().getName();
        this.subdomain = pod.getSpec().getSubdomain();
        this.container = pod.getSpec().getContainers().get(0);
        this.sandbox = new Sandbox(namespace, name);
    }

    ChildProcess process() {
        return process;
    }

    boolean isReady() {
        return ready;
    }

    Instant startedAt() {
        return startedAt;
    }

    String machine() {
        return pod.getSpec().getNodeName();
    }

    /** Sets the time from an exit to the restart, also for a container that has already exited. */
    RunningPod restartAfter(Duration backOff) {
        this.backOff = backOff;
        return this;
    }

    void keepRunning() {
        if (process == null || (exitedAt != null && Instant.now().isAfter(exitedAt.plus(backOff)))) {
            process = sandbox.start(container.getImage(), variables(), mounts());
            startedAt = Instant.now();
            exitedAt = null;
        } else if (!process.isAlive()) {
            ready = false;
            exitedAt = Objects.requireNonNullElse(exitedAt, Instant.now());
        } else if (Instant.now().isAfter(probeAt)) {
            probe(container.getReadinessProbe());
        }
        report();
    }

    /** Returns whether the pod is gone. */
    boolean stop() {
        ready = false;
        if (process != null && process.isAlive()) {
            if (killAt == null) {
                killAt = Instant.now().plusSeconds(pod.getSpec().getTerminationGracePeriodSeconds());
                process.terminate();
            } else if (Instant.now().isAfter(killAt)) {
                process.kill();
            }
            return false;
        }
        Pod current = client.resource(pod).get();
        if (current != null
                && current.getMetadata().getUid().equals(pod.getMetadata().getUid())) {
            client.resource(pod).withGracePeriod(0).delete();
        }
        sandbox.close();
        return true;
    }

    private void probe(Probe probe) {
        probeAt = Instant.now().plusSeconds(probe.getPeriodSeconds());
        String portName = probe.getHttpGet().getPort().getStrVal();
        int port = container.getPorts().stream()
                .filter(named -> named.getName().equals(portName))
                .map(ContainerPort::getContainerPort)
                .findAny()
                .orElseGet(() -> probe.getHttpGet().getPort().getIntVal());
        boolean passed = Machine.get(
                        sandbox.address,
                        port,
                        probe.getHttpGet().getPath(),
                        Duration.ofSeconds(probe.getTimeoutSeconds()))
                .isPresent();
        failedProbes = passed ? 0 : failedProbes + 1;
        ready = passed || (ready && failedProbes < probe.getFailureThreshold());
    }

    private void report() {
        boolean isReady = ready;
        if (Objects.equals(reported, isReady)) {
            return;
        }
        PodStatus status = new PodStatusBuilder()
                .withPhase("Running")
                .withPodIP(sandbox.address)
                .addNewPodIP(sandbox.address)
                .addNewCondition()
                .withType("Ready")
                .withStatus(isReady ? "True" : "False")
                .withLastTransitionTime(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())
                .endCondition()
                .build();
        client.pods()
                .inNamespace(namespace)
                .withName(name)
                .editStatus(current -> current.edit().withStatus(status).build());
        reported = isReady;
    }

    private Map<String, String> variables() {
        Map<String, String> variables = new LinkedHashMap<>(Map.of(
                "KUBERNETES_SERVICE_HOST",
                Machine.ADDRESS,
                "KUBERNETES_SERVICE_PORT",
                "6443",
                "KUBERNETES_NAMESPACE",
                namespace,
                "KUBECONFIG",
                ControlPlane.KUBECONFIG.toString()));
        for (EnvVar variable : container.getEnv()) {
            String value = variable.getValue();
            if (value != null) {
                value = Pattern.compile("\\$\\((\\w+)\\)")
                        .matcher(value)
                        .replaceAll(reference -> variables.get(reference.group(1)));
            } else if (variable.getValueFrom().getFieldRef() != null) {
                assertThat(variable.getValueFrom().getFieldRef().getFieldPath()).isEqualTo("metadata.name");
                value = name;
            } else {
                SecretKeySelector key = variable.getValueFrom().getSecretKeyRef();
                String encoded = client.secrets()
                        .inNamespace(namespace)
                        .withName(key.getName())
                        .require()
                        .getData()
                        .get(key.getKey());
                value = encoded == null
                        ? null
                        : new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            }
            if (value != null) {
                variables.put(variable.getName(), value);
            }
        }
        return variables;
    }

    private Map<String, Path> mounts() {
        Map<String, Path> directories = new HashMap<>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            Path directory = sandbox.directory.resolve(volume.getName());
            if (volume.getPersistentVolumeClaim() != null) {
                String claim = volume.getPersistentVolumeClaim().getClaimName();
                directory = directory
                        .getParent()
                        .resolveSibling(client.persistentVolumeClaims()
                                .inNamespace(namespace)
                                .withName(claim)
                                .require()
                                .getSpec()
                                .getVolumeName());
            } else if (volume.getConfigMap() != null) {
                client.configMaps()
                        .inNamespace(namespace)
                        .withName(volume.getConfigMap().getName())
                        .require()
                        .getData()
                        .forEach((file, text) -> Machine.write(
                                sandbox.directory.resolve(volume.getName()).resolve(file), text));
            }
            directories.put(volume.getName(), directory);
        }
        return container.getVolumeMounts().stream()
                .filter(mount -> mount.getMountPath().matches("/(etc|var/lib)/.*"))
                .collect(Collectors.toMap(VolumeMount::getMountPath, mount -> directories.get(mount.getName())));
    }
}
