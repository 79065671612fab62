package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.internal.jobs.engine.Schedule;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** Replaces a part of one class of the job engine. The changed class is compiled and loaded beside the original. */
record EngineChange(String type, String original, String replacement) {

    /** Fails if the change no longer fits the source. */
    String source() throws IOException {
        String source = Files.readString(Repository.mainSource("io/omnipaxos/internal/jobs/engine/" + type));
        assertThat(source).as(type).containsOnlyOnce(original);
        return source.replace(original, replacement);
    }

    Loader load(Path directory) throws IOException {
        compile(Files.writeString(directory.resolve(type + ".java"), source()), directory);
        return new Loader(directory);
    }

    private static void compile(Path file, Path directory) {
        String path = System.getProperty("java.class.path");
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, messages, messages, "-proc:none", "-cp", path, "-d", directory.toString(), file.toString());
        assertThat(status).as(messages.toString(StandardCharsets.UTF_8)).isZero();
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Prefers the changed class, and has its own copy of this module and its tests. */
    static final class Loader extends URLClassLoader {

        Loader(Path directory) throws IOException {
            super(
                    new URL[] {directory.toUri().toURL(), location(Schedule.class), location(EngineChange.class)},
                    EngineChange.class.getClassLoader());
        }

        /** As {@link RandomJobScenario#run}, with the changed engine. */
        List<?> run(long seed) {
            return ReflectionTestUtils.invokeMethod(
                    ClassUtils.resolveClassName(RandomJobScenario.class.getName(), this), "run", seed);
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
