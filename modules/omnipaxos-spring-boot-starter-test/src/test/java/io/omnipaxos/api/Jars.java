package io.omnipaxos.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** Packages directories of classes, because japicmp reads jars only. */
final class Jars {

    private Jars() {}

    static Path of(Path classes, Path temporary) throws IOException {
        Path jar = Files.createTempFile(temporary, "classes", ".jar");
        run("jar", "c0f", jar.toString(), "-C", classes.toString(), ".");
        return jar;
    }

    /** Runs a tool of the JDK. */
    static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .as("exit code of " + tool)
                .isZero();
    }
}
