package io.omnipaxos.sample.demo.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.simulation.Scenario;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.json.JsonMapper;

/** Holds the caption of each preset against its run, with every election that the page can show. */
class PresetTests {

    record Preset(String id, List<String> plan, String watch, Map<String, String> outcomes) {

        @Override
        public String toString() {
            return id;
        }
    }

    static Stream<Arguments> presets() throws IOException {
        try (InputStream file = new ClassPathResource("demo/playground/presets.json").getInputStream()) {
            return Arrays.stream(JsonMapper.shared().readValue(file, Preset[].class))
                    .flatMap(preset ->
                            Arrays.stream(ElectionAlgorithm.values()).map(election -> Arguments.of(preset, election)));
        }
    }

    @ParameterizedTest
    @MethodSource("presets")
    void everySentenceOfTheCaptionIsTrue(Preset preset, ElectionAlgorithm election) {
        Scenario scenario = Scenario.parse(String.join("\n", preset.plan())).withElection(election);
        CaptionCheck check = new CaptionCheck(scenario);
        String caption = preset.watch() + " " + preset.outcomes().get(election.title());

        assertThat(caption.split("(?<=\\.) ", -1)).allMatch(check::isTrue);
    }
}
