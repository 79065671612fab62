package io.omnipaxos.spring.docs;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A pod specification in the manual.
 *
 * @param template the pod's metadata and spec
 * @param claims the names of the volumes that a StatefulSet adds
 */
record Manifest(Path file, JsonNode template, List<String> claims) {

    private static final Pattern BLOCK = Pattern.compile("```ya?ml\\R(.*?)```", Pattern.DOTALL);

    /** Finds them in all YAML files, and in the YAML blocks of all pages. The overlay's patch is applied to its base. */
    static List<Manifest> all() throws IOException {
        List<Manifest> manifests = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Repository.file("docs"))) {
            for (Path file : files.filter(path -> path.toString().matches(".*\\.ya?ml"))
                    .sorted()
                    .toList()) {
                read(file, Files.readString(file), manifests);
            }
        }
        for (Page page : Page.all()) {
            BLOCK.matcher(Files.readString(page.file()))
                    .results()
                    .forEach(block -> read(page.file(), block.group(1), manifests));
        }
        Manifest base = named(manifests, "kubernetes.yml");
        Manifest patch = named(manifests, "kubernetes-production.yml");
        manifests.set(
                manifests.indexOf(patch), new Manifest(patch.file, merge(base.template, patch.template), patch.claims));
        return manifests;
    }

    /** Applies a patch as kustomize does, which merges these lists by their elements' names. */
    private static JsonNode merge(JsonNode base, JsonNode patch) {
        if (base instanceof ObjectNode object) {
            ObjectNode merged = object.deepCopy();
            patch.properties()
                    .forEach(field -> merged.set(field.getKey(), merge(base.path(field.getKey()), field.getValue())));
            return merged;
        }
        if (base.isArray()) {
            Map<JsonNode, JsonNode> byName = new LinkedHashMap<>();
            Stream.concat(base.valueStream(), patch.valueStream())
                    .forEach(element -> byName.merge(element.path("name"), element, Manifest::merge));
            return JsonMapper.shared().createArrayNode().addAll(byName.values());
        }
        return patch;
    }

    static Manifest of(String fileName) throws IOException {
        return named(all(), fileName);
    }

    private static Manifest named(List<Manifest> manifests, String fileName) {
        return manifests.stream()
                .filter(manifest -> manifest.file.endsWith(fileName))
                .findFirst()
                .orElseThrow();
    }

    private static void read(Path file, String yaml, List<Manifest> manifests) {
        if (!yaml.contains("containers:")) {
            return;
        }
        for (Object document : new Yaml().loadAll(yaml)) {
            JsonNode object = JsonMapper.shared().valueToTree(document);
            List<String> claims = object.at("/spec/volumeClaimTemplates")
                    .valueStream()
                    .map(claim -> claim.at("/metadata/name").asString())
                    .toList();
            for (String pointer : List.of("", "/spec/template", "/spec/jobTemplate/spec/template")) {
                if (object.at(pointer + "/spec").has("containers")) {
                    manifests.add(new Manifest(file, object.at(pointer), claims));
                }
            }
        }
    }

    JsonNode spec() {
        return template.path("spec");
    }

    List<JsonNode> containers() {
        return Stream.of("containers", "initContainers", "ephemeralContainers")
                .flatMap(kind -> spec().path(kind).valueStream())
                .toList();
    }

    JsonNode application() {
        return spec().at("/containers/0");
    }

    /** Returns the application's variables, with the required secrets and with fields of a pod on this host. */
    Map<String, String> variables() {
        Map<String, String> fields = Map.of("metadata.name", "app-0", "status.podIP", "127.0.0.1");
        Map<String, String> variables = new LinkedHashMap<>();
        for (JsonNode variable : application().path("env")) {
            String name = variable.path("name").asString();
            JsonNode source = variable.path("valueFrom");
            if (source.has("fieldRef")) {
                variables.put(name, fields.get(source.at("/fieldRef/fieldPath").asString()));
            } else if (!source.has("secretKeyRef")) {
                String value = variable.path("value").asString();
                for (Map.Entry<String, String> earlier : variables.entrySet()) {
                    value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
                }
                variables.put(name, value);
            } else if (!source.at("/secretKeyRef/optional").asBoolean(false)) {
                variables.put(name, "a long secret of this test alone");
            }
        }
        return variables;
    }

    /** Returns whether the application's user can write to a directory. A claimed volume belongs to root without fsGroup. */
    boolean isWritable(String directory) {
        return application()
                .path("volumeMounts")
                .valueStream()
                .filter(mount ->
                        (directory + "/").startsWith(mount.path("mountPath").asString() + "/"))
                .filter(mount -> !mount.path("readOnly").asBoolean(false))
                .map(mount -> mount.path("name").asString())
                .anyMatch(name ->
                        claims.contains(name) ? spec().path("securityContext").has("fsGroup") : isEmptyDir(name));
    }

    private boolean isEmptyDir(String name) {
        return spec().path("volumes")
                .valueStream()
                .anyMatch(volume -> volume.path("name").asString().equals(name) && volume.has("emptyDir"));
    }

    @Override
    public String toString() {
        return String.valueOf(file.getFileName());
    }
}
