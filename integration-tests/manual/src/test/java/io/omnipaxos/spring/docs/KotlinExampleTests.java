package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each Kotlin example of the manual is a file that the build compiles, without its package line. Gradle scripts are not examples. */
class KotlinExampleTests {

    private static final Path EXAMPLES =
            Repository.file("integration-tests/reactive/src/test/kotlin/com/example/manual");
    private static final Pattern BLOCK = Pattern.compile("```kotlin\\R(.*?)```", Pattern.DOTALL);

    @Test
    void theManualShowsExactlyTheCompiledExamples() throws IOException {
        List<String> pages = read(Repository.file("docs"), ".md");
        pages.add(Files.readString(Repository.file("README.md")));

        assertThat(pages.stream()
                        .flatMap(page -> BLOCK.matcher(page).results())
                        .map(block -> block.group(1))
                        .filter(block -> !block.contains("dependencies {")))
                .as("the Kotlin blocks of the manual, which belong in %s", EXAMPLES)
                .isNotEmpty()
                .hasSameElementsAs(read(EXAMPLES, ".kt").stream()
                        .map(source -> source.replaceFirst("package .*\\R\\R", ""))
                        .toList());
    }

    private static List<String> read(Path directory, String extension) throws IOException {
        List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(extension)).toList()) {
                texts.add(Files.readString(file));
            }
        }
        return texts;
    }
}
