package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Every production pod in the manual meets the restricted level of Kubernetes' Pod Security Standards, which includes the baseline.
 * Where the standard allows a list of SELinux types or sysctls, the manifests use none.
 *
 * @see <a href="https://kubernetes.io/docs/concepts/security/pod-security-standards/">Pod Security Standards</a>
 */
class PodSecurityTests {

    private static final Set<String> VOLUME_FIELDS = Set.of(
            "name",
            "configMap",
            "csi",
            "downwardAPI",
            "emptyDir",
            "ephemeral",
            "image",
            "persistentVolumeClaim",
            "projected",
            "secret");

    static List<Manifest> manifests() throws IOException {
        return Manifest.all().stream()
                .filter(manifest -> !manifest.file().endsWith("kubernetes.yml"))
                .toList();
    }

    @Test
    void findsBothManifests() throws IOException {
        assertThat(manifests()).map(Manifest::toString).contains("deployment.yml", "kubernetes-production.yml");
    }

    @ParameterizedTest
    @MethodSource("manifests")
    void meetsTheBaselineControls(Manifest manifest) {
        JsonNode spec = manifest.spec();
        SoftAssertions softly = new SoftAssertions();
        for (String flag : List.of("hostProcess", "hostNetwork", "hostPID", "hostIPC", "privileged")) {
            softly.assertThat(spec.findValues(flag)).as(flag).noneMatch(JsonNode::asBoolean);
        }
        for (String field : List.of("hostPath", "hostPort", "seLinuxOptions", "sysctls")) {
            softly.assertThat(spec.findValues(field)).as(field).isEmpty();
        }
        softly.assertThat(Stream.of("httpGet", "tcpSocket").flatMap(handler -> spec.findValues(handler).stream()))
                .as("host of probes and lifecycle hooks")
                .noneMatch(handler -> handler.has("host"));
        softly.assertThat(spec.findValuesAsString("procMount")).as("procMount").isSubsetOf("Default");
        for (String profile : List.of("appArmorProfile", "seccompProfile")) {
            softly.assertThat(spec.findValues(profile).stream()
                            .map(value -> value.path("type").asString("")))
                    .as(profile)
                    .isSubsetOf("RuntimeDefault", "Localhost");
        }
        softly.assertThat(manifest.template().at("/metadata/annotations").propertyNames())
                .as("AppArmor annotations")
                .noneMatch(name -> name.startsWith("container.apparmor."));
        softly.assertAll();
    }

    @ParameterizedTest
    @MethodSource("manifests")
    void meetsTheRestrictedControls(Manifest manifest) {
        JsonNode spec = manifest.spec();
        SoftAssertions softly = new SoftAssertions();
        for (JsonNode volume : spec.path("volumes")) {
            softly.assertThat(volume.propertyNames()).as("volume type").isSubsetOf(VOLUME_FIELDS);
        }
        softly.assertThat(spec.findValues("runAsNonRoot")).as("runAsNonRoot").allMatch(JsonNode::asBoolean);
        softly.assertThat(spec.findValuesAsString("runAsUser")).as("runAsUser").doesNotContain("0");
        for (JsonNode container : manifest.containers()) {
            JsonNode context = container.path("securityContext");
            softly.assertThat(context.path("allowPrivilegeEscalation").asBoolean(true))
                    .as("allowPrivilegeEscalation")
                    .isFalse();
            for (String required : List.of("runAsNonRoot", "seccompProfile")) {
                softly.assertThat(context.has(required)
                                || spec.path("securityContext").has(required))
                        .as("%s is set", required)
                        .isTrue();
            }
            softly.assertThat(context.at("/capabilities/drop").valueStream().map(JsonNode::asString))
                    .as("dropped capabilities")
                    .contains("ALL");
            softly.assertThat(context.at("/capabilities/add").valueStream().map(JsonNode::asString))
                    .as("added capabilities")
                    .isSubsetOf("NET_BIND_SERVICE");
        }
        softly.assertAll();
    }

    /** With runAsNonRoot alone, the kubelet refuses an image that has no numeric user. */
    @ParameterizedTest
    @MethodSource("manifests")
    void namesItsUser(Manifest manifest) {
        assertThat(manifest.spec().at("/securityContext/runAsUser").asInt(0)).isPositive();
    }

    /** The web server writes to the temporary directory, and an embedded node to its storage. */
    @ParameterizedTest
    @MethodSource("manifests")
    void canWriteWhereItMust(Manifest manifest) {
        Map<String, String> variables = manifest.variables();

        assertThat(manifest.isWritable("/tmp")).as("/tmp is writable").isTrue();
        if (!"database".equals(variables.get("OMNIPAXOS_MODE"))) {
            assertThat(manifest.isWritable("/var/lib/omnipaxos"))
                    .as("the volume is writable")
                    .isTrue();
        }
    }
}
