package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.web.util.HtmlUtils;

/** Compares the code on the demo's page with the sources. {@link DemoPageIT} checks that the nodes run these methods. */
class DemoCodeTests {

    private static final Path PAGE = Path.of("src/main/resources/demo/index.html");
    private static final Path SOURCES = Path.of("src/main/java/io/omnipaxos/sample");
    private static final Pattern SNIPPET = Pattern.compile("<pre data-source=\"(.+?)\".*?>(.+?)</pre>", Pattern.DOTALL);

    @Test
    void everySnippetIsInItsSourceFile() throws IOException {
        assertThat(snippets()).isNotEmpty().allSatisfy(snippet -> {
            String shown = HtmlUtils.htmlUnescape(snippet.group(2).replaceAll("<.+?>", ""));
            assertThat(Files.readString(SOURCES.resolve(snippet.group(1))))
                    .containsIgnoringWhitespaces(shown.split("… }", 0));
        });
    }

    @Test
    void everyScheduledMethodIsShown() throws IOException {
        long scheduled = 0;
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                scheduled += Files.readAllLines(file).stream()
                        .filter(line -> line.strip().startsWith("@Scheduled"))
                        .count();
            }
        }

        assertThat(snippets())
                .filteredOn(snippet -> snippet.group(2).contains("@Scheduled"))
                .hasSize(Math.toIntExact(scheduled));
    }

    private static List<MatchResult> snippets() throws IOException {
        return SNIPPET.matcher(Files.readString(PAGE)).results().toList();
    }
}
