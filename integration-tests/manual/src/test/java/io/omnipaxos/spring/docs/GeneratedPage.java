package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A page with a part that is generated from the code. {@code -Ddocs=write} rewrites that part. */
record GeneratedPage(Path file) {

    private static final String BEGIN = "<!-- Generated from the code; see internals/development.md. -->\n";
    private static final String END = "<!-- End of the generated part. -->\n";

    static GeneratedPage of(String path) {
        return new GeneratedPage(Repository.file(path));
    }

    void assertHas(String generated) throws IOException {
        String page = Files.readString(file).replace("\r\n", "\n");
        assertThat(page).containsSubsequence(BEGIN, END);
        String expected = page.substring(0, page.indexOf(BEGIN)) + BEGIN + "\n" + generated + "\n"
                + page.substring(page.indexOf(END));
        if ("write".equals(System.getProperty("docs"))) {
            Files.writeString(file, expected);
        } else {
            assertThat(page)
                    .as("%s is outdated; run this test with -Ddocs=write", file)
                    .isEqualTo(expected);
        }
    }
}
