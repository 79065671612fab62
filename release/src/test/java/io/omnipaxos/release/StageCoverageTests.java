package io.omnipaxos.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every test belongs to the gate or to an extended stage, whatever its module, its tags and its name. */
class StageCoverageTests {

    private static final Path ROOT = Path.of("..");
    private static final List<Stage> STAGES = Stage.parse(TestedModule.read(ROOT.resolve(".ci/stages")));
    private static final List<TestedModule> MODULES = TestedModule.findAll(ROOT);

    private static final String SIMULATOR_OR_CLUSTER =
            "(Simulator|\\w*Simulation|Simulated(Cluster|Node|FileSystem)|JobWorld|RandomJobScenario|(Keyed|Node|Policy)Cluster)";

    /** Finds the usual signs of a component test in its source. */
    private static final Pattern COMPONENT = Pattern.compile(String.join(
            "|",
            "package io\\.omnipaxos\\.simulation;",
            "\\b" + SIMULATOR_OR_CLUSTER + "(\\(| \\w+ =)",
            "\\b(FreePorts|ServerSocket|PeerServer|WireMock|Tomcat)\\b",
            "\\bclass Recorded\\w+Test|Releases\\.directory",
            "@AnalyzeClasses"));

    @Test
    void everyStageHasItsOwnNameAndATier() {
        assertThat(STAGES).map(Stage::name).startsWith("quick").doesNotHaveDuplicates();
        assertThat(STAGES).map(Stage::tier).containsOnly("gate", "extended");
    }

    @Test
    void everyCombinationOfTagsRunsInEveryModule() {
        assertThat(uncovered(STAGES))
                .as("tests that no row of .ci/stages selects")
                .isEmpty();
    }

    @Test
    void theGateRunsNoTestTwice() {
        for (TestedModule module : MODULES) {
            for (Set<String> tags : tagCombinations(module)) {
                assertThat(STAGES)
                        .filteredOn(stage -> stage.isInGate() && stage.runs(module, tags))
                        .as("%s %s", module.artifactId(), tags)
                        .hasSizeLessThan(2);
            }
        }
    }

    @Test
    void theQuickBuildHasEveryPublishedModule() {
        assertThat(MODULES)
                .filteredOn(module -> !module.isInQuickBuild())
                .map(TestedModule::artifactId)
                .isNotEmpty()
                .noneMatch(name -> name.startsWith("omnipaxos-"));
    }

    @Test
    void theQuickBuildRunsNoComponentTest() {
        List<Path> untagged = new ArrayList<>();
        for (TestedModule module : MODULES) {
            module.sources().forEach((file, source) -> {
                Set<String> tags = TestedModule.matches("(?m)^@(?:Arch)?Tag\\(\"(.*?)\"", source)
                        .collect(Collectors.toSet());
                if (file.toString().matches(".*Tests?\\.java")
                        && !tags.contains("feature")
                        && STAGES.get(0).runs(module, tags)
                        && COMPONENT.matcher(source).find()) {
                    untagged.add(file);
                }
            });
        }

        assertThat(untagged)
                .as("classes that need @Tag(\"component\"), see docs/internals/development.md")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "quick; omnipaxos-core []",
                "quick; manual-tests [feature]",
                "components; omnipaxos-core [component]",
                "applications; omnipaxos-autoconfigure []",
                "applications; sample-app []",
                "faults; fault-suite [gate, long]",
                "core; omnipaxos-core [share]",
                "first-steps; release [first-steps, long]",
                "runtimes:spring-boot; on-spring-boot-4.1 []"
            })
    void aMissingStageIsDetected(String name, String lost) {
        List<Stage> others =
                STAGES.stream().filter(stage -> !stage.name().equals(name)).toList();

        assertThat(uncovered(others)).contains(lost);
    }

    @Test
    void everyTestClassHasANameThatMavenIncludes() {
        for (TestedModule module : MODULES) {
            Stream<String> classes = module.sources().values().stream()
                    .filter(StageCoverageTests::hasTests)
                    .flatMap(source -> TestedModule.matches("(?m)^(?:public |final )*class (\\w+)", source)
                            .limit(1));

            assertThat(classes)
                    .as(module.artifactId())
                    .isNotEmpty()
                    .allMatch(name -> module.includes(name) || isLaunchedByAnotherTest(module, name));
        }
    }

    @Test
    void noTestIsSwitchedOff() {
        String options = STAGES.stream().map(Stage::options).toList().toString();

        for (TestedModule module : MODULES) {
            assertThat(module.find("(?m)^ *(@Disabled\\b.*)"))
                    .as(module.artifactId())
                    .isEmpty();
            assertThat(module.find("@EnabledIf\\w+\\(named = \"(.*?)\""))
                    .allSatisfy(property -> assertThat(options).contains("-D" + property + "="));
        }
    }

    private static boolean isLaunchedByAnotherTest(TestedModule module, String className) {
        return module.find("\\b(" + className + ")(\\.class|\")").findAny().isPresent();
    }

    private static boolean hasTests(String source) {
        String marks =
                "(?m)(^ +@(Test|ParameterizedTest|RepeatedTest|TestFactory|ArchTest|Nested)\\b|^class \\w+ extends \\w+Contract\\b)";
        return TestedModule.matches(marks, source).findAny().isPresent();
    }

    private static List<String> uncovered(List<Stage> stages) {
        return MODULES.stream()
                .flatMap(module -> tagCombinations(module).stream()
                        .filter(tags -> stages.stream().noneMatch(stage -> stage.runsAllCases(module, tags)))
                        .map(tags -> module.artifactId() + " " + tags))
                .toList();
    }

    /** A test inherits tags from other classes, so any combination can occur. */
    private static List<Set<String>> tagCombinations(TestedModule module) {
        List<Set<String>> combinations = new ArrayList<>(List.of(Set.of()));
        Stream.concat(Stream.of("long", "share"), module.find("@(?:Arch)?Tag\\(\"(.*?)\""))
                .distinct()
                .forEach(tag -> {
                    for (Set<String> without : List.copyOf(combinations)) {
                        Set<String> with = new TreeSet<>(without);
                        with.add(tag);
                        combinations.add(with);
                    }
                });
        return combinations;
    }
}
