package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.observation.docs.ObservationDocumentation;
import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.spring.observation.OmniPaxosObservation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the pages say of the meters is what a real node registers and what Prometheus gets from it. */
@org.junit.jupiter.api.Tag("long")
class MetricsDocsTests {

    private static final Path DOCS = Repository.file("docs");
    private static final Pattern NAME = Pattern.compile("\\bomnipaxos_[a-z_]+\\b");
    private static final Pattern SELECTOR = Pattern.compile("\\b(omnipaxos_[a-z_]+)\\{([^}]*)}");
    private static final Pattern LABEL = Pattern.compile("([a-z_]+)(=~|!=|!~|=)\"([^\"]*)\"");

    /** What Prometheus itself adds to each series. */
    private static final Set<String> OF_PROMETHEUS = Set.of("job", "instance");

    private static MeasuredCluster cluster;
    private static Map<String, Set<String>> scraped;

    @BeforeAll
    static void start() throws Exception {
        cluster = new MeasuredCluster();
        scraped = labelsByName(cluster.scrape());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void thePageIsGeneratedFromTheRegistry() throws IOException {
        GeneratedPage.of("docs/reference/metrics.md").assertHas(table().render(cluster.meters()));
    }

    @Test
    void thePageSaysWhatToWatchForInEveryMeter() throws IOException {
        assertThat(table().rows())
                .isNotEmpty()
                .allSatisfy((name, row) -> assertThat(row.advice()).as(name).isNotEmpty());
    }

    @Test
    void thePageHasEveryObservationWithWhatOnlyTracesCarry() throws IOException {
        String page = Files.readString(DOCS.resolve("reference/metrics.md"));
        for (ObservationDocumentation observation : OmniPaxosObservation.values()) {
            String name = "omnipaxos."
                    + observation.toString().toLowerCase(Locale.ROOT).replace('_', '.');
            String row = page.lines()
                    .filter(line -> line.startsWith("| `" + name + "` |"))
                    .reduce((table, last) -> last)
                    .orElseThrow();
            assertThat(observation.getHighCardinalityKeyNames())
                    .allSatisfy(key -> assertThat(row).contains("`" + key.asString() + "`"));
        }
    }

    @Test
    void theDashboardAsksOnlyForWhatIsThere() throws IOException {
        JsonNode dashboard =
                JsonMapper.shared().readTree(Files.readString(DOCS.resolve("operations/grafana-dashboard.json")));
        List<String> expressions = dashboard.findValuesAsString("expr");
        Set<String> variables = new TreeSet<>(dashboard.path("templating").findValuesAsString("name"));

        assertThat(expressions).hasSizeGreaterThan(20).allSatisfy(MetricsDocsTests::assertKnown);
        assertThat(dashboard.path("templating").toString()).contains("omnipaxos_leader");
        assertThat(variables).containsExactly("datasource", "instance", "job");
        assertThat(dashboard
                        .path("panels")
                        .valueStream()
                        .map(panel -> panel.path("id").asInt()))
                .doesNotHaveDuplicates();
    }

    @Test
    void theDashboardShowsEveryMeter() throws IOException {
        String dashboard = Files.readString(DOCS.resolve("operations/grafana-dashboard.json"));

        assertThat(cluster.meters().stream().map(Meter.Id::getName).distinct())
                .allSatisfy(name -> assertThat(dashboard).contains(name.replace('.', '_')));
    }

    @Test
    void theAlertsAskOnlyForWhatIsThereAndSayWhatToDo() throws IOException {
        Map<String, List<Map<String, Object>>> file =
                new Yaml().load(Files.readString(DOCS.resolve("operations/alerts.yml")));
        List<?> rules = (List<?>) file.get("groups").get(0).get("rules");

        assertThat(rules).hasSizeGreaterThan(10).allSatisfy(each -> {
            Map<?, ?> rule = (Map<?, ?>) each;
            assertThat(rule.get("alert").toString()).startsWith("OmniPaxos");
            assertKnown(rule.get("expr").toString());
            assertThat((Map<?, ?>) rule.get("labels"))
                    .hasEntrySatisfying(
                            new org.assertj.core.api.Condition<>("severity"::equals, "severity"),
                            new org.assertj.core.api.Condition<>(
                                    value -> Set.of("critical", "warning").contains(value), "known"));
            assertThat(((Map<?, ?>) rule.get("annotations")).keySet().stream().map(Object::toString))
                    .containsExactly("summary", "description");
        });
    }

    /** Every name is scraped, with every label that is asked for; values of outcomes and reasons are those of the page. */
    private static void assertKnown(String expression) throws IOException {
        assertThat(NAME.matcher(expression).results().map(MatchResult::group).toList())
                .as(expression)
                .isNotEmpty()
                .allSatisfy(name -> assertThat(scraped).containsKey(name));
        String outcomes = table().rows().values().stream()
                .flatMap(row -> Stream.of("outcome", "reason", "state", "frequent")
                        .map(tag -> row.tags().getOrDefault(tag, Set.of())))
                .flatMap(Set::stream)
                .collect(Collectors.joining(" "));
        for (Matcher selector = SELECTOR.matcher(expression); selector.find(); ) {
            for (Matcher label = LABEL.matcher(selector.group(2)); label.find(); ) {
                if (!OF_PROMETHEUS.contains(label.group(1))) {
                    assertThat(scraped.get(selector.group(1))).as(expression).contains(label.group(1));
                    assertThat(outcomes.split(" "))
                            .as(expression)
                            .contains(label.group(3).split("\\|"));
                }
            }
        }
    }

    private static MeterTable table() throws IOException {
        return new MeterTable(Files.readString(DOCS.resolve("reference/metrics.md")));
    }

    private static Map<String, Set<String>> labelsByName(String scrape) {
        Map<String, Set<String>> labels = new TreeMap<>();
        scrape.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            String series = line.substring(0, line.lastIndexOf(' '));
            String name = series.split("\\{", 2)[0];
            Set<String> found = labels.computeIfAbsent(name, each -> new TreeSet<>());
            for (Matcher label = LABEL.matcher(series); label.find(); ) {
                found.add(label.group(1));
            }
        });
        return labels;
    }
}
