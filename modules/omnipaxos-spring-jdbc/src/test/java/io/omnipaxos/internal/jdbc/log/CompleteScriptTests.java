package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.io.ClassPathResource;

class CompleteScriptTests {

    @ParameterizedTest
    @CsvSource({
        "initial, ticket, h2",
        "initial, ticket, mysql",
        "initial, ticket, postgresql",
        "all, lock, h2",
        "all, lock, mysql",
        "all, lock, postgresql"
    })
    void equalsTheSumOfTheReleasedScripts(String complete, String locks, String platform) throws IOException {
        String released = statements("database/schema-" + platform)
                + statements("database/schema-" + locks + "-" + platform)
                + statements("jdbc/schema-" + platform);

        assertThat(statements("database/schema-" + complete + "-" + platform)).isEqualToIgnoringWhitespace(released);
    }

    private static String statements(String script) throws IOException {
        return new ClassPathResource("io/omnipaxos/spring/" + script + ".sql")
                .getContentAsString(StandardCharsets.UTF_8)
                .replaceAll("--.*", "");
    }
}
