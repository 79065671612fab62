package io.omnipaxos.sample.cluster;

import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.sample.SampleApplication;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * A class data sharing archive of the third-party libraries, for applications that start from a class path. It saves a third of
 * each start, and is created once for all tests of a process.
 */
public final class ArchivedLibraries {

    /** Libraries that the released samples lack, or have in another version. */
    private static final String NOT_SHARED = "(omnipaxos|sample-app|spring-boot-jdbc|httpcore5|httpclient5)-.*";

    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("java.class.path").split(File.pathSeparator));
    private static final List<String> LIBRARIES = CLASS_PATH.stream()
            .filter(entry -> entry.endsWith(".jar"))
            .filter(jar -> !Path.of(jar).getFileName().toString().matches(NOT_SHARED))
            .toList();
    private static final Path DIRECTORY =
            Path.of("target", "archived-libraries").toAbsolutePath();
    private static final String ARCHIVE = create();

    private ArchivedLibraries() {}

    /** Returns the command that starts an application with the class path of the tests. */
    public static JavaCommand command(Class<?> application) {
        return command(CLASS_PATH, application.getName());
    }

    /** Returns the command that starts an application with the archived libraries and further entries. */
    static JavaCommand command(List<String> entries, String application) {
        return JavaCommand.of(application, classPath(entries)).options(ARCHIVE);
    }

    /** The JVM uses an archive only if the class path begins with the archived jars. */
    private static String classPath(List<String> entries) {
        return JavaCommand.classPath(
                Stream.concat(LIBRARIES.stream(), entries.stream()).distinct());
    }

    private static String create() {
        Path classes = DIRECTORY.resolve("classes.txt");
        String archive = "-XX:SharedArchiveFile=" + DIRECTORY.resolve("classes.jsa");
        String main = SampleApplication.class.getName();
        FileSystemUtils.deleteRecursively(DIRECTORY.toFile());
        JavaCommand.of(main, classPath(CLASS_PATH))
                .options("-XX:DumpLoadedClassList=" + classes, "-Dspring.context.exit=onRefresh")
                .arguments(
                        "--server.port=0",
                        "--omnipaxos.pid=1",
                        "--omnipaxos.storage.directory=" + DIRECTORY.resolve("data"))
                .run(DIRECTORY.resolve("log"));
        JavaCommand.of(main, classPath(List.of()))
                .options("-Xshare:dump", "-XX:SharedClassListFile=" + classes, archive)
                .run(DIRECTORY.resolve("log"));
        return archive;
    }
}
