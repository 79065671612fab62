package io.omnipaxos.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** Runs Prometheus' own tool on a test of alert rules. */
public final class Promtool {

    private Promtool() {}

    public static void assumeInstalled() throws InterruptedException {
        assumeTrue(isInstalled(), "promtool is not on the PATH; it is in Debian's package prometheus");
    }

    public static void assertPasses(Path test) throws IOException, InterruptedException {
        Process tool = new ProcessBuilder("promtool", "test", "rules", test.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(tool.getInputStream().readAllBytes());

        assertThat(tool.waitFor()).as("%s", output).isZero();
    }

    private static boolean isInstalled() throws InterruptedException {
        try {
            return new ProcessBuilder("promtool", "--version")
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
