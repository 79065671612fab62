package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every message that the page on troubleshooting quotes is one that the code can print. */
class TroubleshootingTests {

    private static final Path PAGE = Repository.file("docs/operations/troubleshooting.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*)\"");

    /** What stands in the page for a value. */
    private static final String VALUE = "…";

    @Test
    void theCodeHasEveryMessage() throws IOException {
        List<String> texts = texts();

        assertThat(messages())
                .hasSizeGreaterThan(30)
                .allSatisfy(message -> assertThat(texts).as(message).anyMatch(text -> text.contains(message)));
    }

    /** Names of properties, fields and the like have no blanks. */
    private static List<String> messages() throws IOException {
        String prose = String.join("\n", Page.read(PAGE).prose());
        return CODE.matcher(prose)
                .results()
                .map((MatchResult found) -> found.group(1))
                .filter(code -> code.contains(" "))
                .toList();
    }

    private static List<String> texts() throws IOException {
        List<String> texts = new ArrayList<>();
        for (Path file : Repository.sources("main").toList()) {
            texts.add(literals(Files.readString(file)));
        }
        return texts;
    }

    /** All texts of a file in a row, those joined by a plus as one, with a sign for whatever else is between them. */
    private static String literals(String source) {
        String code = source.replace("'\"'", "");
        StringBuilder text = new StringBuilder();
        int end = 0;
        for (Matcher literal = LITERAL.matcher(code); literal.find(); end = literal.end()) {
            boolean isJoined = code.substring(end, literal.start()).strip().equals("+");
            text.append(isJoined ? "" : VALUE).append(literal.group(1));
        }
        return text.toString().replace("{}", VALUE).replaceAll(VALUE + "+", VALUE);
    }
}
