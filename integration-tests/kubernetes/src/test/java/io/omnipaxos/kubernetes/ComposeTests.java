package io.omnipaxos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the settings of the manual's Compose file, as Docker Compose resolves them, in processes instead of containers. */
class ComposeTests {

    private final Map<String, ChildProcess> processes = new HashMap<>();

    @AfterEach
    void end() {
        processes.values().forEach(ChildProcess::close);
    }

    @Test
    void theServicesElectALeaderAndReplaceIt() {
        ProcessBuilder config = new ProcessBuilder(
                Machine.tool("docker-compose"),
                "--file",
                Release.OPERATIONS.resolve("compose.yml").toString(),
                "config",
                "--format",
                "json");
        config.environment().put("OMNIPAXOS_SECRET", UUID.randomUUID().toString());
        Map<Sandbox, JsonNode> services = new LinkedHashMap<>();
        List<String> hosts = new ArrayList<>();
        JsonMapper.shared().readTree(Machine.run(config)).path("services").forEachEntry((name, service) -> {
            Sandbox sandbox = new Sandbox("compose", service.path("hostname").asString());
            services.put(sandbox, service);
            hosts.add(sandbox.address + " " + name);
        });
        Journal journal = new Journal(Machine.WORK.resolve("compose").resolve(Journal.FILE));

        services.forEach((sandbox, service) -> {
            sandbox.resolve(hosts.stream());
            start(sandbox, service);
        });
        Release.patiently("three nodes")
                .until(() -> journal.entries(Journal.Kind.READY, 0).size() == 3);
        Journal.Entry first = journal.awaitStep(System.currentTimeMillis(), step -> true);
        processes.get(first.host()).kill();

        assertThat(journal.awaitStep(
                                System.currentTimeMillis(), step -> !step.host().equals(first.host()))
                        .value())
                .isGreaterThan(first.value());
        assertThat(journal.repeatedJobs(host -> "")).isEmpty();
        assertThat(services.keySet())
                .allSatisfy(sandbox ->
                        assertThat(sandbox.directory.resolve("volume")).isDirectoryContaining("glob:**.segment"));
    }

    private void start(Sandbox sandbox, JsonNode service) {
        Map<String, String> variables = new HashMap<>();
        service.path("environment").forEachEntry((name, value) -> variables.put(name, value.asString()));
        Map<String, Path> mounts =
                Map.of(service.at("/volumes/0/target").asString(), sandbox.directory.resolve("volume"));
        processes.put(sandbox.hostName, sandbox.start(service.path("image").asString(), variables, mounts));
    }
}
