package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the manifest for database mode. */
class DeploymentTests {

    @Test
    void selectsDatabaseModeWithKnownVariablesOnly() throws IOException {
        Object yaml = new Yaml().load(Files.readString(Repository.file("docs/operations/deployment.yml")));
        JsonNode container = JsonMapper.shared().valueToTree(yaml).at("/spec/template/spec/containers/0");
        Map<String, String> variables = new HashMap<>();
        container
                .path("env")
                .forEach(variable -> variables.put(
                        variable.path("name").asString(), variable.path("value").asString("")));

        assertThat(Variables.unknown(variables.keySet())).isEmpty();
        assertThat(variables).containsEntry("OMNIPAXOS_MODE", "database");
        assertThat(variables.get("OMNIPAXOS_ADVERTISEDURL"))
                .endsWith(":" + container.at("/ports/0/containerPort").asInt());
    }
}
