package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the pages link to is there: files, headings, and tests by their names. */
class LinkTests {

    private static final Pattern METHOD = Pattern.compile("`(\\w+)#(\\w+)`");
    private static final Path COMPARISON = Repository.file("docs/guide/alternatives.md");

    static List<Page> pages() throws IOException {
        return Page.all();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void leadsToFilesAndHeadingsThatExist(Page page) throws IOException {
        List<String> missing = new ArrayList<>();
        for (Page.Link link : page.links()) {
            if (link.isRelative() && !isThere(page.resolve(link), link.anchor())) {
                missing.add(link.target());
            }
        }
        assertThat(missing).as("what %s links to", page.file()).isEmpty();
    }

    private static boolean isThere(Path file, String anchor) throws IOException {
        return Files.exists(file)
                && (anchor.isEmpty()
                        || !file.toString().endsWith(".md")
                        || Page.read(file).anchors().contains(anchor));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void leadsToNoHeadingThatOccursTwice(Page page) throws IOException {
        List<String> ambiguous = new ArrayList<>();
        for (Page.Link link : page.links()) {
            if (link.isRelative() && isAmbiguous(page.resolve(link), link.anchor())) {
                ambiguous.add(link.target());
            }
        }
        assertThat(ambiguous).as("what %s links to", page.file()).isEmpty();
    }

    private static boolean isAmbiguous(Path file, String anchor) throws IOException {
        return Files.exists(file)
                && file.toString().endsWith(".md")
                && Page.read(file).ambiguousAnchors().contains(anchor);
    }

    @Test
    void eachAnchorOfARepeatedHeadingIsAmbiguous() {
        Page page = new Page(Path.of("CHANGELOG.md"), List.of("## Two", "### Fixes", "## One", "### Fixes"));

        assertThat(page.ambiguousAnchors()).containsExactly("fixes", "fixes-1");
    }

    @ParameterizedTest
    @MethodSource("pages")
    void namesMethodsThatTheirFilesHave(Page page) throws IOException {
        List<String> missing = new ArrayList<>();
        for (Page.Link link : page.links()) {
            Matcher method = METHOD.matcher(link.text());
            if (method.matches() && !hasMethod(page.resolve(link), method.group(1), method.group(2))) {

                missing.add(link.text());
            }
        }
        assertThat(missing).as("what %s names", page.file()).isEmpty();
    }

    private static boolean hasMethod(Path file, String type, String method) throws IOException {
        return file.endsWith(type + ".java")
                && Files.exists(file)
                && Files.readString(file).contains("void " + method + "(");
    }

    /** Messages, alert rules and manifests of earlier releases name these pages. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "guide/migration.md",
                "reference/metrics.md",
                "operations/database.md",
                "operations/kubernetes.md"
            })
    void aPageThatAReleaseNamesStillExists(String page) {
        assertThat(Repository.file("docs/" + page)).exists();
    }

    @Test
    void theIndexLinksToEveryPage() throws IOException {
        Page index = Page.read(Repository.file("docs/README.md"));

        assertThat(Page.manual().stream().map(Page::file))
                .filteredOn(file -> !file.equals(index.file()))
                .isSubsetOf(index.links().stream()
                        .filter(Page.Link::isRelative)
                        .map(index::resolve)
                        .toList());
    }

    @Test
    void theComparisonGivesAnAlternativeForWhatIsOutOfScope() throws IOException {
        Page page = Page.read(COMPARISON);
        List<String[]> rows = page.prose().stream()
                .map(line -> line.split("\\|"))
                .filter(cells -> cells.length == 4)
                .toList();

        assertThat(page.anchors()).contains("when-to-choose-an-alternative");
        for (String feature : List.of("queues", "payloads", "workflows", "calendars", "semaphores")) {
            assertThat(rows).as(feature).anySatisfy(cells -> {
                assertThat(cells[1]).contains(feature);
                assertThat(cells[2]).isNotBlank();
                assertThat(cells[3].strip()).hasSizeGreaterThan(20);
            });
        }
    }
}
