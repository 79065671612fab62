package io.omnipaxos.sample.cluster;

import io.omnipaxos.fixtures.JavaCommand;
import java.nio.file.Path;
import org.springframework.util.FileSystemUtils;

/**
 * The packaged application as it starts fastest: unpacked by itself, with an archive of its classes. Made once for all
 * tests of a process, which start dozens of nodes.
 */
public final class UnpackedSample {

    private static final Path PACKAGED = Path.of(System.getProperty("sample.jar"));
    private static final Path DIRECTORY = Path.of("target", "unpacked").toAbsolutePath();
    private static final JavaCommand COMMAND = make();

    private UnpackedSample() {}

    public static JavaCommand command() {
        return COMMAND;
    }

    private static JavaCommand make() {
        JavaCommand unpacked = JavaCommand.ofJar(DIRECTORY.resolve(PACKAGED.getFileName()));
        Path archive = DIRECTORY.resolve("classes.jsa");
        Path log = DIRECTORY.resolveSibling("unpacked.log");
        FileSystemUtils.deleteRecursively(DIRECTORY.toFile());
        JavaCommand.ofJar(PACKAGED)
                .options("-Djarmode=tools")
                .arguments("extract", "--destination", DIRECTORY.toString())
                .run(log);
        unpacked.options("-XX:ArchiveClassesAtExit=" + archive, "-Dspring.context.exit=onRefresh")
                .arguments(
                        "--server.port=0",
                        "--omnipaxos.pid=1",
                        "--omnipaxos.storage.directory=" + DIRECTORY.resolve("data"))
                .run(log);
        return unpacked.options("-XX:SharedArchiveFile=" + archive);
    }
}
