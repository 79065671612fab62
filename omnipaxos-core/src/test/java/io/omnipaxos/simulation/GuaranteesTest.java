package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Keeps the documented guarantees in step with the defects that show that a simulation checks them. */
class GuaranteesTest {

    @Test
    void eachGuaranteeHasAnInvariantAndADefect() throws IOException {
        List<String[]> guarantees = rows("reference/guarantees.md");
        List<String[]> checks = rows("internals/verification.md");
        List<String> mutations =
                Arrays.stream(Mutation.values()).map(Mutation::name).toList();

        assertThat(checks)
                .as("one row in verification.md for each row in guarantees.md")
                .isNotEmpty()
                .hasSameSizeAs(guarantees);
        for (int row = 0; row < checks.size(); row++) {
            String[] check = checks.get(row);
            assertThat(guarantees.get(row)[0]).startsWith(check[0]);
            assertThat(check[1]).as("the invariant of '%s'", check[0]).isNotBlank();
            assertThat(check[2].replace("`", "").split(", ")).isSubsetOf(mutations);
        }
    }

    /** Returns the cells of the page's table of guarantees, without link targets. */
    private static List<String[]> rows(String page) throws IOException {
        return Files.readAllLines(Path.of("..", "docs", page)).stream()
                .dropWhile(line -> !line.startsWith("| guarantee |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.substring(2).replaceAll("\\[(.*?)]\\(.*?\\)", "$1"))
                .map(line -> line.split(" ?\\| ?", -1))
                .toList();
    }
}
