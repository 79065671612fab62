package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.service.job.JobRecord;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The random scenarios find each {@link JobMutation}. It is compiled and loaded beside the right code. Its recorded seed is tried
 * first, and the other seeds only if that no longer finds it. {@code -Dmutation=} selects some with a regular expression.
 */
class JobMutationTests {

    static Stream<JobMutation> mutations() {
        return Stream.of(JobMutation.values())
                .filter(mutation -> mutation.name().matches(System.getProperty("mutation", ".*")));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void fitsTheSource(JobMutation mutation) throws IOException {
        assertThat(mutation.source()).isNotEmpty();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutations")
    void isFound(JobMutation mutation, @TempDir Path directory) throws Exception {
        compile(Files.writeString(directory.resolve(mutation.fileName()), mutation.source()), directory);
        try (Loader loader = new Loader(directory)) {
            Method run = loader.loadClass(RandomJobScenario.class.getName()).getDeclaredMethod("run", long.class);
            run.setAccessible(true);
            Optional<String> found = LongStream.concat(
                            LongStream.of(mutation.seed),
                            LongStream.range(0, Integer.getInteger("seeds", RandomJobsTests.SEEDS)))
                    .mapToObj(seed -> violation(run, seed))
                    .filter(Objects::nonNull)
                    .findFirst();
            System.out.printf("%-45s %.80s%n", mutation, found.orElse("not found"));
            assertThat(found).as(mutation.name()).isPresent();
        }
    }

    private static String violation(Method run, long seed) {
        try {
            Object unused = run.invoke(null, seed);
            return null;
        } catch (InvocationTargetException thrown) {
            assertThat(thrown.getCause()).isInstanceOf(AssertionError.class);
            return thrown.getCause().getMessage().lines().findFirst().orElseThrow();
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static void compile(Path file, Path directory) {
        String path = Stream.of(Schedule.class, JobRecord.class, Nullable.class)
                .map(type -> Path.of(URI.create(location(type).toString())).toString())
                .collect(Collectors.joining(File.pathSeparator));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, messages, messages, "-proc:none", "-cp", path, "-d", directory.toString(), file.toString());
        assertThat(status).as(messages.toString(StandardCharsets.UTF_8)).isZero();
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Prefers the changed class, and has its own copy of this module and its tests. */
    private static final class Loader extends URLClassLoader {

        Loader(Path directory) throws IOException {
            super(
                    new URL[] {directory.toUri().toURL(), location(Schedule.class), location(JobMutation.class)},
                    JobMutation.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded != null) {
                    return loaded;
                }
                boolean isOwn =
                        name.startsWith("io.omnipaxos.") && findResource(name.replace('.', '/') + ".class") != null;
                return isOwn ? findClass(name) : super.loadClass(name, resolve);
            }
        }
    }
}
