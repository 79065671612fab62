package io.omnipaxos.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** The class files of the programs. They are compiled once, against the jars of the last release. */
record CompiledPrograms(Path classes, List<String> classNames) {

    private static final Path SUPPORT = Path.of("src", "support", "java");
    /** A comment with an upgrade step that the last release cannot compile. The current build runs the program with its text. */
    private static final Pattern UPGRADE_STEP = Pattern.compile("/\\* ?upgrade:(.*?)\\*/");

    private static CompiledPrograms compiled;

    static synchronized CompiledPrograms get() throws IOException {
        if (compiled == null) {
            compiled = compile(Library.lastRelease());
        }
        return compiled;
    }

    /** Returns the class directories for a library. Only the programs with an upgrade step are compiled again. */
    List<Path> classesFor(Library library) {
        return library.version().equals(Library.lastRelease().version())
                ? List.of(classes)
                : List.of(classes.resolve("upgraded"), classes);
    }

    private static CompiledPrograms compile(Library release) throws IOException {
        Path root = Path.of("src", "programs", "java");
        Path classes = Path.of("target", "programs").toAbsolutePath();
        FileSystemUtils.deleteRecursively(classes);
        Files.createDirectories(classes);
        compileKotlin(release, root.resolveSibling("kotlin"), classes);
        compileJava(
                release,
                classes,
                classes,
                Stream.concat(files(SUPPORT, ".java").stream(), files(root, ".java").stream())
                        .toList());
        Path upgraded = Files.createDirectories(classes.resolve("upgraded"));
        List<String> sources = new ArrayList<>();
        for (String file : files(root, ".java")) {
            Matcher steps = UPGRADE_STEP.matcher(Files.readString(Path.of(file)));
            if (steps.find()) {
                sources.add(Files.writeString(upgraded.resolve(Path.of(file).getFileName()), steps.replaceAll("$1"))
                        .toString());
            }
        }
        if (!sources.isEmpty()) {
            compileJava(Library.current(), classes, upgraded, sources);
        }
        List<String> names = files(root, "Program.java").stream()
                .map(file -> root.relativize(Path.of(file)).toString())
                .map(file -> file.replace(".java", "").replace(File.separatorChar, '.'))
                .toList();
        return new CompiledPrograms(classes, names);
    }

    private static void compileJava(Library library, Path classes, Path target, List<String> sources) {
        List<String> arguments =
                new ArrayList<>(List.of("--release=25", "-encoding", "UTF-8", "-parameters", "-proc:none"));
        // The manifests of some dependencies name absent jars.
        arguments.addAll(List.of("-Xlint:" + System.getProperty("javac.lint", "all") + ",-path", "-Werror"));
        arguments.addAll(List.of("-d", target.toString(), "-cp", library.classPath(List.of(classes))));
        arguments.addAll(sources);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int exitCode =
                ToolProvider.findFirst("javac").orElseThrow().run(writer, writer, arguments.toArray(String[]::new));
        assertThat(exitCode).as("%s", output).isZero();
    }

    private static void compileKotlin(Library release, Path sources, Path classes) throws IOException {
        JavaCommand command = JavaCommand.of(
                        "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", System.getProperty("java.class.path"))
                .options("-Xmx512m")
                .arguments("-no-stdlib", "-jvm-target", "25", "-java-parameters")
                .arguments("-d", classes.toString(), "-cp", release.classPath(List.of()))
                .arguments(sources.toString(), SUPPORT.toString());
        Path log = classes.resolve("kotlinc.log");
        try (ChildProcess compiler = command.start(log)) {
            assertThat(compiler.awaitExit(Duration.ofMinutes(5)))
                    .as(() -> ChildProcess.tail(log))
                    .isZero();
        }
    }

    private static List<String> files(Path root, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(Path::toString)
                    .filter(file -> file.endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
