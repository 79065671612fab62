package io.omnipaxos.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ApiPage;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The manual's list of packages agrees with the sources and the examples. */
class ApiPageTests {

    private static final List<String> publicTypes = new ArrayList<>();
    private static ApiPage page;

    @BeforeAll
    static void read() throws IOException {
        page = ApiPage.read();
        for (Path source : Repository.sources("main").toList()) {
            if (Files.readString(source).contains("\npublic ")) {
                publicTypes.add(source.toUri()
                        .getPath()
                        .replaceAll(".*/src/main/java/|\\.java$", "")
                        .replace('/', '.'));
            }
        }
    }

    @Test
    void thePageListsExactlyThePackagesWithPublicTypesThatAreNotInternal() {
        assertThat(publicTypes.stream()
                        .filter(type -> !type.startsWith("io.omnipaxos.internal."))
                        .map(type -> type.substring(0, type.lastIndexOf('.')))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(page.packages());
    }

    @Test
    void theExamplesImportOnlyListedTypes() throws IOException {
        List<String> imported = new ArrayList<>();
        try (Stream<Path> files =
                Stream.concat(Files.walk(Repository.file("docs")), Stream.of(Repository.file("README.md")))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".md")).toList()) {
                imported.addAll(find("import (?:static )?(io\\.omnipaxos[a-z.]+[A-Z]\\w*)", file));
            }
        }

        assertThat(imported).isNotEmpty().allMatch(page::covers);
    }

    private static List<String> find(String regex, Path file) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
