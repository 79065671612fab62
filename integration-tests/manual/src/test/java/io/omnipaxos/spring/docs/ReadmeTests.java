package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject.Kind;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** The code that the README and the pages beside it show compiles, and their configuration is accepted. */
class ReadmeTests {

    private static final Path README = Repository.file("README.md");
    private static final Path DOCS = Repository.file("docs");
    private static final Path GETTING_STARTED = DOCS.resolve("guide/getting-started.md");

    /** Examples with the test kit are tests of its module, and run there; so are those that need a library of other modules. */
    private static final List<String> ELSEWHERE = List.of(
            "import io.omnipaxos.spring.test.",
            "import org.springframework.kafka.",
            "import org.springframework.batch.");

    /** The README's first example omits these. */
    private static final String IMPORTS = """
            import io.omnipaxos.spring.*;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.stereotype.Service;
            import org.springframework.transaction.annotation.Transactional;
            """;

    static List<String> javaBlocks() throws IOException {
        return blocksOfAllPages("java").stream()
                .filter(code -> ELSEWHERE.stream().noneMatch(code::contains))
                .toList();
    }

    static List<String> yamlBlocks() throws IOException {
        return blocksOfAllPages("yaml");
    }

    @ParameterizedTest
    @MethodSource("javaBlocks")
    void theCodeCompiles(String code, @TempDir Path directory) throws IOException {
        compile(code, directory);
    }

    /** Returns the name of the class. */
    static String compile(String code, Path directory) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        Source source = new Source(code.equals(openingExample()) ? IMPORTS + code : code);
        List<String> options = List.of(
                "-proc:none", "-parameters", "-d", directory.toString(), "-cp", System.getProperty("java.class.path"));

        boolean compiled = compiler.getTask(messages, null, null, options, null, List.of(source))
                .call();

        assertThat(compiled).as("%s%n%s", code, messages).isTrue();
        return Source.className(code);
    }

    @Test
    void theStandaloneElectionAgreesOnALeader(@TempDir Path directory) throws Exception {
        theCodeCompiles(blocks(DOCS.resolve("internals/elections.md"), "java").get(0), directory);

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            List<Long> leaders =
                    ReflectionTestUtils.invokeMethod(loader.loadClass("StandaloneElection"), "leaderOfEachNode");
            assertThat(leaders).containsExactly(3L, 3L, 3L);
        }
    }

    @Test
    void theDemoStartsWithOneCommandThatShowsProgress() throws IOException {
        assertThat(blocks(README, "sh").get(0).lines())
                .filteredOn(line -> line.contains("demo") && !line.startsWith("#"))
                .singleElement()
                .asString()
                .startsWith("./mvnw ")
                .contains(" -Pdemo ")
                .doesNotContain(" -q ");
        assertThat(Repository.file("sample-app/pom.xml")).content().contains("<id>demo</id>");
    }

    @Test
    void commandsAlsoWorkInPowerShell() throws IOException {
        assertThat(blocksOfAllPages("sh").stream().flatMap(String::lines).filter(line -> line.contains("mvnw")))
                .as("PowerShell splits an unquoted option at its first dot")
                .noneMatch(Pattern.compile(" -[DP]\\S*\\.").asPredicate());
        for (Path page : List.of(README, GETTING_STARTED)) {
            assertThat(blocks(page, "sh").stream().flatMap(String::lines))
                    .as("Windows PowerShell has no &&, variable prefixes or wildcard expansion")
                    .noneMatch(Pattern.compile("&&|^\\w+=|\\*").asPredicate());
        }
    }

    @ParameterizedTest
    @MethodSource("yamlBlocks")
    void theConfigurationIsAccepted(String yaml) throws IOException {
        assertThat(bind(environment(yaml))).isNotNull();
    }

    @Test
    void theFirstConfigurationSelectsDatabaseMode() throws IOException {
        String yaml = blocks(GETTING_STARTED, "yaml").get(0);
        StandardEnvironment environment = environment(yaml, Map.of());

        assertThat(environment.getProperty("omnipaxos.mode")).isEqualTo("database");
    }

    @Test
    void theMigrationEqualsTheCompleteScript() throws IOException {
        String script = new ClassPathResource("io/omnipaxos/spring/database/schema-initial-postgresql.sql")
                .getContentAsString(StandardCharsets.UTF_8);

        assertThat(blocks(GETTING_STARTED, "sql").get(0)).isEqualToIgnoringWhitespace(script.replaceAll("--.*", ""));
    }

    @Test
    void theExampleIsOneOfThreeNodesOnOneMachine() throws IOException {
        StandardEnvironment environment = environment(threeNodes());

        OmniPaxosConfig properties = bind(environment);

        assertThat(properties.pid()).isEqualTo(2);
        assertThat(properties.peers()).containsOnlyKeys("1", "2", "3");
        assertThat(properties.peers().get("2")).isEqualTo("http://localhost:" + environment.getProperty("server.port"));
        assertThat(environment.getProperty("management.endpoints.web.exposure.include"))
                .isEqualTo("health,omnipaxos");
    }

    /** As in a test that starts the whole application. */
    @Test
    void theExampleNeedsNoVariable() throws IOException {
        StandardEnvironment environment = environment(threeNodes(), Map.of());

        assertThat(bind(environment).pid()).isEqualTo(1);
        assertThat(environment.getProperty("server.port", Integer.class)).isEqualTo(8081);
    }

    @Test
    void theExampleStaysValidWithTwoMoreNodes() throws IOException {
        Map<String, Object> more =
                Map.of("omnipaxos.peers.4", "http://localhost:8084", "omnipaxos.peers.5", "http://localhost:8085");

        assertThat(bind(environment(threeNodes(), more)).peers()).hasSize(5);
    }

    @Test
    void theQuorumSizesOfTheExampleAreValidWithoutTheirCommentSigns() throws IOException {
        String yaml = threeNodes().replace("\n  # ", "\n  ");

        assertThat(bind(environment(yaml)).flexibleQuorum()).isEqualTo(new OmniPaxosConfig.FlexibleQuorum(2, 2));
    }

    @Test
    void theGuidesNameNoEarlierReleaseOrFeatureLevel() throws IOException {
        assertThat(Page.all())
                .filteredOn(page -> page.file().startsWith(DOCS.resolve("guide"))
                        || page.file().startsWith(DOCS.resolve("operations")))
                .isNotEmpty()
                .allSatisfy(page -> assertThat(String.join(" ", page.prose()))
                        .as("%s; move that to the compatibility page", page.file())
                        .doesNotContainPattern("\\b0\\.\\d+\\.0\\b|[Ff]eature level"));
    }

    static String openingExample() throws IOException {
        return blocks(README, "java").getFirst();
    }

    private static String threeNodes() throws IOException {
        return blocks(README, "yaml").get(0);
    }

    private static StandardEnvironment environment(String yaml) throws IOException {
        return environment(yaml, Map.of("NODE", "2", "OMNIPAXOS_SECRET", "a secret that only this test knows"));
    }

    private static StandardEnvironment environment(String yaml, Map<String, Object> variables) throws IOException {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("node", variables));
        new YamlPropertySourceLoader()
                .load("readme", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                .forEach(environment.getPropertySources()::addLast);
        return environment;
    }

    private static OmniPaxosConfig bind(StandardEnvironment environment) {
        return Binder.get(environment)
                .bind("omnipaxos", Bindable.of(OmniPaxosConfig.class), new ValidationBindHandler(new ItsOwnValidator()))
                .get();
    }

    private static List<String> blocksOfAllPages(String language) throws IOException {
        List<String> blocks = new ArrayList<>(blocks(README, language));
        assertThat(blocks(GETTING_STARTED, language)).as(language).isNotEmpty();
        for (Page page : Page.manual()) {
            blocks.addAll(blocks(page.file(), language));
        }
        return blocks;
    }

    static List<String> blocks(Path page, String language) throws IOException {
        Pattern block = Pattern.compile("```" + language + "\\R(.*?)```", Pattern.DOTALL);
        return block.matcher(Files.readString(page))
                .results()
                .map((MatchResult found) -> found.group(1))
                .toList();
    }

    private static final class ItsOwnValidator implements Validator {
        @Override
        public boolean supports(Class<?> type) {
            return type == OmniPaxosConfig.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            ((OmniPaxosConfig) target).validate(target, errors);
        }
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String code;

        Source(String code) {
            super(URI.create("string:///" + className(code) + ".java"), Kind.SOURCE);
            this.code = code;
        }

        private static String className(String code) {
            return Stream.of(code.split("\\R"))
                    .filter(line -> line.startsWith("class "))
                    .map(line -> line.split(" ")[1])
                    .findFirst()
                    .orElseThrow();
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }
    }
}
