package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** The library with one defect, compiled from its sources and loaded beside the right one. */
final class Mutant {

    private static final String ROOT = "io.omnipaxos.";

    private final Method run;

    private Mutant(Method run) {
        this.run = run;
    }

    /**
     * Makes one.
     *
     * @param directory empty, for what is compiled
     */
    static Mutant of(Mutation mutation, Path directory) {
        return of(mutation.name(), mutation.simulator(), mutation.edits(), directory);
    }

    static Mutant of(String name, String simulatorName, String[] edits, Path directory) {
        try {
            compile(edited(name, edits), directory);
            List<URL> places = new ArrayList<>(List.of(directory.toUri().toURL()));
            for (Path entry : Repository.classPath().toList()) {
                places.add(entry.toUri().toURL());
            }
            Class<?> simulator = new Loader(places.toArray(URL[]::new)).loadClass(ROOT + simulatorName);
            return new Mutant(simulator.getMethod("run", long.class, long.class, int.class));
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException(name, e);
        }
    }

    /** What the simulator finds in the scenarios of some seeds, null if nothing. */
    @Nullable
    String find(long from, long count, int threads) {
        try {
            Object unused = run.invoke(null, from, count, threads);
            return null;
        } catch (InvocationTargetException found) {
            return String.valueOf(found.getCause().getMessage());
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Returns the changed sources, and fails if the defect no longer fits them. */
    static Map<Path, String> edited(String name, String[] edits) throws IOException {
        Map<Path, String> sources = new TreeMap<>();
        for (int i = 0; i < edits.length; i += 3) {
            Path file = Repository.mainSource("io/omnipaxos/" + edits[i]);
            String source = sources.containsKey(file) ? sources.get(file) : Files.readString(file);
            int place = source.indexOf(edits[i + 1]);
            assertThat(place)
                    .as("%s: '%s' stands exactly once in %s", name, edits[i + 1], file)
                    .isNotNegative()
                    .isEqualTo(source.lastIndexOf(edits[i + 1]));
            sources.put(file, source.replace(edits[i + 1], edits[i + 2]));
        }
        return sources;
    }

    private static void compile(Map<Path, String> sources, Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Map.Entry<Path, String> source : sources.entrySet()) {
            Path file = Files.createTempDirectory(directory, "src")
                    .resolve(source.getKey().getFileName());
            files.add(Files.writeString(file, source.getValue()));
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        String path = System.getProperty("java.class.path");
        List<String> options = List.of("-proc:none", "-nowarn", "-cp", path, "-d", directory.toString());
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(
                            messages, manager, null, options, null, manager.getJavaFileObjectsFromPaths(files))
                    .call();
            assertThat(compiled).as("%s", messages).isTrue();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Takes the library from its own places, everything else from the parent. */
    private static final class Loader extends URLClassLoader {

        Loader(URL[] places) {
            super(places, Mutant.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(ROOT)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }
}
