package io.omnipaxos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.Repository;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A namespace as its operator sees it, with a client that writes five keys a second to the ready pods of the workload {@code app}. */
final class Release implements AutoCloseable {

    static final Path OPERATIONS = Repository.file("docs/operations");

    /** Most tests shorten the wait for DNS caches, because their DNS has none. */
    static final UnaryOperator<String> QUICK =
            manifest -> manifest.replace("minReadySeconds: 45", "minReadySeconds: 1");

    private static final AtomicInteger NUMBERS = new AtomicInteger();

    final ControlPlane cluster = ControlPlane.INSTANCE;
    final String namespace = "test-" + NUMBERS.incrementAndGet();
    final Journal journal = new Journal(Machine.WORK.resolve(namespace).resolve(Journal.FILE));

    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private int writes;

    Release() {
        cluster.kubectl("create namespace " + namespace);
        replaceSecret();
    }

    static ConditionFactory patiently(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250));
    }

    static String firstManifest() {
        return Machine.read(OPERATIONS.resolve("kubernetes.yml"));
    }

    static String resource(String name) {
        return Machine.read(Path.of("src", "test", "resources", name));
    }

    String productionManifest() {
        return cluster.kubectl("kustomize " + OPERATIONS);
    }

    String kubectl(String arguments) {
        return cluster.kubectl("--namespace=" + namespace + " " + arguments);
    }

    void replaceSecret() {
        kubectl("delete secret app-omnipaxos --ignore-not-found");
        kubectl("create secret generic app-omnipaxos --from-literal=shared-secret=" + UUID.randomUUID());
    }

    void apply(String manifest) {
        Machine.write(journal.file().resolveSibling("manifest.yml"), manifest);
        assertThat(kubectl("apply --filename=" + namespace + "/manifest.yml")).doesNotContain("Warning");
    }

    /** Applies a copy of the last manifest, as kustomize makes one. */
    void applyCopy() {
        Machine.write(
                journal.file().resolveSibling("kustomization.yaml"),
                "resources: [manifest.yml]\nnameSuffix: -green\nlabels: [{pairs: {app: green}, includeSelectors: true}]\n");
        kubectl("apply --kustomize=" + namespace);
    }

    /** Applies a manifest with three pods, and starts to write. */
    void start(String manifest) {
        apply(manifest);
        awaitReady(3);
        leader();
        Future<?> unused = writer.scheduleWithFixedDelay(this::write, 0, 200, TimeUnit.MILLISECONDS);
        awaitWrite();
    }

    private void write() {
        List<RunningPod> ready = pods().stream()
                .filter(pod -> pod.isReady() && isOriginal(pod.name))
                .toList();
        String key = String.valueOf(++writes);
        if (!ready.isEmpty()
                && Machine.get(
                                ready.get(writes % ready.size()).sandbox.address,
                                8080,
                                "/write/" + key,
                                Duration.ofSeconds(2))
                        .isPresent()) {
            acknowledged.add(key);
        }
    }

    static boolean isOriginal(String host) {
        return !host.contains("green");
    }

    List<RunningPod> pods() {
        return cluster.kubelet.pods(namespace);
    }

    RunningPod pod(String name) {
        return patiently(name)
                .until(
                        () -> pods().stream()
                                .filter(pod -> pod.name.equals(name))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    RunningPod leader() {
        return pod(journal.awaitStep(System.currentTimeMillis(), step -> isOriginal(step.host()))
                .host());
    }

    void awaitReady(int count) {
        patiently(count + " ready pods in " + namespace)
                .until(() -> pods().size() == count && pods().stream().allMatch(RunningPod::isReady));
    }

    void awaitRollout() {
        kubectl("rollout status statefulset/app --timeout=400s");
    }

    void awaitWrite() {
        int before = acknowledged.size();
        patiently("a write in " + namespace).until(() -> acknowledged.size() > before + 2);
    }

    void awaitGone(List<RunningPod> former) {
        patiently("the end of pods").until(() -> Collections.disjoint(pods(), former));
    }

    void awaitLog(String pod, String text) {
        patiently(text).until(() -> Machine.read(pod(pod).sandbox.log()).contains(text));
    }

    /** Lets a number of the job's times pass. */
    void runFor(int seconds) {
        long end = System.currentTimeMillis() + seconds * 1000L;
        patiently("time").until(() -> System.currentTimeMillis() >= end);
    }

    void delete(RunningPod pod) {
        kubectl("delete pod " + pod.name + " --wait=false");
        awaitGone(List.of(pod));
    }

    /** Returns whether the disruption budget allowed it. */
    boolean evict(RunningPod pod) {
        return cluster.client.pods().inNamespace(namespace).withName(pod.name).evict();
    }

    /** Reads the endpoint, which the production overlay exposes. */
    JsonNode status(RunningPod pod) {
        return JsonMapper.shared()
                .readTree(Machine.get(pod.sandbox.address, 8081, "/actuator/omnipaxos", Duration.ofSeconds(5))
                        .orElse("{}"));
    }

    /** Runs an operation, checks that nothing was lost or repeated, and reports the longest time without a working leader. */
    void check(String operation, Runnable action) {
        long began = System.currentTimeMillis();
        action.run();
        awaitWrite();
        Set<String> expected = Set.copyOf(acknowledged);
        String keys = patiently("the keys")
                .until(
                        () -> Machine.get(leader().sandbox.address, 8080, "/keys", Duration.ofSeconds(10)),
                        Optional::isPresent)
                .orElseThrow();
        assertThat(keys.split(",", -1)).as("acknowledged writes").containsAll(expected);
        assertThat(journal.repeatedJobs(host -> String.valueOf(isOriginal(host))))
                .as("repeated jobs")
                .isEmpty();
        Machine.report("%s: %d s, longest gap %d ms; %d writes kept, %d job runs, none repeated"
                .formatted(
                        operation,
                        (System.currentTimeMillis() - began) / 1000,
                        journal.longestGap(began),
                        expected.size(),
                        journal.entries(Journal.Kind.JOB, 0).size()));
    }

    @Override
    public void close() {
        writer.shutdownNow();
        kubectl("delete statefulset,deployment --all --wait=false");
        patiently("the end of " + namespace).until(() -> pods().isEmpty());
    }
}
