package io.omnipaxos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What operators do with the manual's manifests. No acknowledged write may be lost, and no job may run twice. */
class ManifestTests {

    private final Release release = new Release();

    @AfterEach
    void end() {
        release.close();
    }

    @Test
    void theFirstManifestStartsAndRollsOutOnOneMachine() {
        String others = String.join(" ", ControlPlane.NODES.subList(1, 5));
        release.kubectl("cordon " + others);
        try {
            release.check("first start", () -> release.start(Release.firstManifest()));
            assertThat(release.pods()).map(RunningPod::machine).containsOnly("node-1");
            release.check("rollout", this::restart);
        } finally {
            release.kubectl("uncordon " + others);
        }
    }

    @Test
    void theBudgetAllowsOneEvictionAtATime() {
        startProduction();
        assertThat(release.pods()).map(RunningPod::machine).doesNotHaveDuplicates();

        release.check("eviction of each pod", () -> {
            for (RunningPod pod : release.pods()) {
                Release.patiently("an eviction").until(() -> release.evict(pod));
                assertThat(release.pods())
                        .filteredOn(other -> !other.name.equals(pod.name))
                        .noneMatch(release::evict);
                release.awaitGone(List.of(pod));
            }
            release.awaitReady(3);
        });
        release.check("a first pod that its peers refuse", () -> {
            release.replaceSecret();
            release.delete(release.pod("app-0"));
            release.awaitLog("app-0", "Started ClusterApplication");
            await().during(Duration.ofSeconds(6))
                    .until(() -> !release.pod("app-0").isReady());
            assertThat(release.evict(release.pod("app-2"))).isFalse();
        });
    }

    @Test
    void aQuorumOfPodsHasALeader() {
        release.start(Release.QUICK.apply(Release.firstManifest()));

        release.check("all pods deleted", () -> replaceAll("delete pods --all --wait=false"));
        release.check("scaled to zero and back", () -> {
            release.kubectl("scale statefulset/app --replicas=0");
            release.awaitReady(0);
            release.kubectl("scale statefulset/app --replicas=3");
            release.awaitReady(3);
        });
        release.check("app-0 pending, app-2 deleted", () -> {
            release.cluster.kubelet.hold(release.namespace, "app-0", true);
            release.delete(release.pod("app-0"));
            release.delete(release.pod("app-2"));
            release.awaitReady(2);
        });
        release.check("rollout beside a pending pod", () -> {
            List<RunningPod> former = release.pods();
            release.kubectl("rollout restart statefulset/app");
            release.awaitGone(former);
            release.awaitReady(2);
        });
    }

    @Test
    void withMaxUnavailableARolloutWaitsForAPendingPod() {
        release.cluster.startControllers(true);
        try {
            release.start(Release.QUICK.apply(Release.firstManifest()));
            release.cluster.kubelet.hold(release.namespace, "app-0", true);
            release.delete(release.pod("app-0"));
            release.awaitReady(2);
            List<RunningPod> quorum = release.pods();
            release.leader();

            release.kubectl("rollout restart statefulset/app");

            await().during(Duration.ofSeconds(8)).until(() -> quorum.stream().allMatch(RunningPod::isReady));
            release.cluster.kubelet.hold(release.namespace, "app-0", false);
            release.awaitGone(quorum);
        } finally {
            release.cluster.startControllers(false);
        }
    }

    @Test
    void losesAVolumeThenGrowsAndShrinks() {
        startProduction();

        release.check("lost volume", () -> loseVolume(release.leader()));
        release.check("three to five", () -> resize(5, 5, 3));
        release.check("five to three", () -> {
            resize(5, 3, 4);
            release.kubectl("scale statefulset/app --replicas=3");
            release.awaitReady(3);
        });
    }

    @Test
    void aCopyFormsItsOwnCluster() {
        startProduction();

        release.check("second copy", () -> {
            release.applyCopy();
            release.awaitReady(6);
            release.journal.awaitStep(0, step -> !Release.isOriginal(step.host()));
        });

        assertThat(release.pods())
                .map(pod -> release.status(pod).path("clusterId").asString())
                .containsOnly("app-" + release.namespace, "app-green-" + release.namespace);
        assertThat(release.pods())
                .allMatch(pod -> release.status(pod).at("/configuration/id").asInt() == 1);
    }

    @Test
    void aManifestWithListedPeersStartsInOrderAndItsCopyIsRefused() {
        release.start(Release.QUICK.apply(Release.resource("listed-peers.yml")));

        release.check("copy with listed peers", () -> {
            release.applyCopy();
            release.awaitLog("app-green-0", "is a pod of another StatefulSet");
        });

        assertThat(release.status(release.leader()).at("/configuration/id").asInt())
                .isOne();
    }

    @Test
    void aStatefulSetOfTheLastReleaseSwitchesToThePattern() {
        release.start(Release.QUICK.apply(Release.resource("listed-peers.yml")).replace("app:1.0.0", "app:released"));
        String identity =
                release.status(release.leader()).at("/cluster/identity").asString();

        release.check("switch from the last release", () -> {
            List<RunningPod> former = release.pods();
            release.kubectl("delete statefulset app --cascade=orphan");
            release.apply(Release.QUICK.apply(release.productionManifest()));
            release.awaitGone(former);
            release.awaitReady(3);
        });
        release.check("lost volume after the switch", () -> loseVolume(release.pod("app-1")));

        assertThat(release.pods())
                .map(pod -> release.status(pod).at("/cluster/identity").asString())
                .containsOnly(identity);
    }

    @Test
    void aRolloutWithoutVolumesOrHealthSettingsKeepsTheData() {
        String manifest = Release.firstManifest()
                .replaceAll("(?s)\n +volumeMounts:.*", "\n")
                .replaceAll(" +- name: MANAGEMENT.*\n.*\n|  minReadySeconds.*\n", "");
        assertThat(manifest).doesNotContain("volumeClaim", "omnipaxosSync");
        release.start(manifest);

        release.check("rollout without volumes", this::restart);
    }

    private void startProduction() {
        release.cluster.kubectl(
                "label namespace " + release.namespace + " pod-security.kubernetes.io/enforce=restricted");
        release.start(Release.QUICK.apply(release.productionManifest()));
    }

    private void restart() {
        replaceAll("rollout restart statefulset/app");
    }

    private void replaceAll(String command) {
        List<RunningPod> former = release.pods();
        release.kubectl(command);
        release.awaitGone(former);
        release.awaitReady(3);
    }

    private void loseVolume(RunningPod pod) {
        release.kubectl("delete pvc data-" + pod.name + " --wait=false");
        release.delete(pod);
        release.awaitReady(3);
        Release.patiently("the readmission")
                .until(() -> release.status(release.pod(pod.name))
                                .at("/configuration/id")
                                .asInt()
                        == 2);
    }

    private void resize(int replicas, int members, int configuration) {
        release.apply(Release.QUICK
                .apply(release.productionManifest())
                .replace("replicas: 3", "replicas: " + replicas)
                .replace(
                        "value: \"3\"",
                        "value: \"%d\"\n        - {name: OMNIPAXOS_CONFIGURATIONID, value: \"%d\"}"
                                .formatted(members, configuration)));
        release.awaitRollout();
        Release.patiently(members + " members")
                .until(() -> release.status(release.leader())
                                .at("/configuration/nodes")
                                .size()
                        == members);
    }
}
