package io.omnipaxos.kubernetes;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.omnipaxos.fixtures.ChildProcess;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** etcd, the API server, the controller manager and the scheduler, with five nodes. All tests share it, and it ends with the JVM. */
final class ControlPlane {

    static final Path KUBECONFIG = Machine.WORK.resolve("kubeconfig");
    static final List<String> NODES = List.of("node-1", "node-2", "node-3", "node-4", "node-5");
    static final ControlPlane INSTANCE = new ControlPlane();

    final KubernetesClient client;
    final Kubelet kubelet;

    private ChildProcess apiServer;
    private ChildProcess controllers;

    private ControlPlane() {
        writeCredentials();
        start("etcd", "--data-dir=etcd --unsafe-no-fsync");
        Config config = Config.fromKubeconfig(Machine.read(KUBECONFIG));
        // The client would repeat a refused eviction until the budget allows it.
        config.setRequestRetryBackoffLimit(0);
        client = new KubernetesClientBuilder().withConfig(config).build();
        startApiServer();
        NODES.forEach(this::addNode);
        startControllers(false);
        // The scheduler can miss that a pod's claim has become bound, and by default tries that pod again after five
        // minutes.
        start(
                "kube-scheduler",
                "--kubeconfig=kubeconfig --leader-elect=false --secure-port=0 --pod-max-in-unschedulable-pods-duration=5s");
        kubelet = new Kubelet(client);
        Machine.report("Kubernetes " + client.getKubernetesVersion().getGitVersion());
    }

    private static void writeCredentials() {
        String token = UUID.randomUUID().toString();
        byte[] key = Machine.unchecked(() -> KeyPairGenerator.getInstance("RSA"))
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        Machine.write(
                Machine.WORK.resolve("accounts.pem"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
        Machine.write(Machine.WORK.resolve("tokens.csv"), token + ",test,test,system:masters\n");
        Machine.write(KUBECONFIG, """
                apiVersion: v1
                kind: Config
                current-context: test
                clusters: [{name: test, cluster: {server: "https://%s:6443", insecure-skip-tls-verify: true}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                """.formatted(Machine.ADDRESS, token));
    }

    void startApiServer() {
        apiServer = start(
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:2379 --cert-dir=certificates --token-auth-file=tokens.csv"
                        + " --advertise-address=" + Machine.ADDRESS + " --bind-address=" + Machine.ADDRESS
                        + " --service-cluster-ip-range=10.201.0.0/24"
                        + " --service-account-issuer=test --service-account-key-file=accounts.pem --service-account-signing-key-file=accounts.pem"
                        + " --disable-admission-plugins=TaintNodesByCondition");
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> client.raw("/readyz") != null);
    }

    void killApiServer() {
        apiServer.kill();
    }

    /** @param maxUnavailable whether an update counts all pods that are down, as it does by default in some releases of Kubernetes */
    void startControllers(boolean maxUnavailable) {
        if (controllers != null) {
            controllers.kill();
        }
        // Without kubelets, the node controllers would evict all pods.
        controllers = start(
                "kube-controller-manager",
                "--kubeconfig=kubeconfig --leader-elect=false --secure-port=0"
                        + " --controllers=statefulset,deployment,replicaset,disruption,endpointslice,garbagecollector,serviceaccount,persistentvolume-binder,pvc-protection"
                        + " --pvclaimbinder-sync-period=1s --feature-gates=MaxUnavailableStatefulSet="
                        + maxUnavailable);
    }

    String kubectl(String arguments) {
        ProcessBuilder command = new ProcessBuilder(
                Machine.tool("kubectl"), "--kubeconfig=" + KUBECONFIG, "--cache-dir=" + Machine.WORK.resolve("cache"));
        command.command().addAll(List.of(arguments.split(" ", -1)));
        return Machine.run(command.directory(Machine.WORK.toFile()));
    }

    private void addNode(String name) {
        Map<String, Quantity> capacity =
                Map.of("cpu", new Quantity("16"), "memory", new Quantity("32Gi"), "pods", new Quantity("100"));
        client.resource(new NodeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToLabels("kubernetes.io/hostname", name)
                        .endMetadata()
                        .withNewStatus()
                        .withCapacity(capacity)
                        .withAllocatable(capacity)
                        .endStatus()
                        .build())
                .create();
    }

    private static ChildProcess start(String tool, String flags) {
        ProcessBuilder command = new ProcessBuilder(Machine.tool(tool));
        command.command().addAll(List.of(flags.split(" ", -1)));
        return ChildProcess.start(command.directory(Machine.WORK.toFile()), Machine.WORK.resolve(tool + ".log"));
    }
}
