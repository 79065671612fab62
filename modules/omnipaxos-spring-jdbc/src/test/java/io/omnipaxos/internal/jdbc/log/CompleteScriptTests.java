package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.ClassPathResource;

class CompleteScriptTests {

    @ParameterizedTest
    @ValueSource(strings = {"h2", "mysql", "postgresql"})
    void equalsTheSumOfTheReleasedScripts(String platform) throws IOException {
        String released = statements("database/schema-" + platform)
                + statements("database/schema-lock-" + platform)
                + statements("jdbc/schema-" + platform);

        assertThat(statements("database/schema-all-" + platform)).isEqualToIgnoringWhitespace(released);
    }

    private static String statements(String script) throws IOException {
        return new ClassPathResource("io/omnipaxos/spring/" + script + ".sql")
                .getContentAsString(StandardCharsets.UTF_8)
                .replaceAll("--.*", "");
    }
}
