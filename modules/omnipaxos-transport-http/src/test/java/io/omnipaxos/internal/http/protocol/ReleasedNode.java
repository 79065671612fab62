package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The classes of the last release, in their own class loader. */
final class ReleasedNode implements AutoCloseable {

    private static final String CODEC_PACKAGE = "io.omnipaxos.internal.http.protocol.";

    private final URLClassLoader classes = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader());

    /** What that release would send if it passed on the messages that it understood of a body. */
    byte[] passOnMessages(byte[] body) {
        return passOn("MessageCodec", "decode", body);
    }

    /** The same of a question for the members. */
    byte[] passOnQuestion(byte[] body) {
        return passOn("MembersCodec", "decodeQuestion", body);
    }

    /** The same of the answer to it. */
    byte[] passOnMembers(byte[] body) {
        return passOn("MembersCodec", "decodeAnswer", body);
    }

    /**
     * The same for the body of a frame.
     *
     * @param hello the batch with which the connection began
     */
    byte[] passOnFrameBody(byte[] hello, byte[] body) throws ReflectiveOperationException {
        Object codec = codec("MessageCodec");
        Object batch = call(codec, "decode", byte[].class, hello);
        Object understood =
                method(codec, "decodeMessages", byte[].class, batch.getClass()).invoke(codec, body, batch);
        return (byte[]) call(
                codec,
                "encodeMessages",
                List.class,
                method(understood, "envelopes").invoke(understood));
    }

    private byte[] passOn(String codecName, String decode, byte[] body) {
        try {
            Object codec = codec(codecName);
            Object understood = call(codec, decode, byte[].class, body);
            return (byte[]) call(codec, "encode", understood.getClass(), understood);
        } catch (InvocationTargetException e) {
            throw new AssertionError("the release refuses it: " + e.getCause(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new AssertionError("the released classes cannot be used", e);
        }
    }

    private static Object call(Object target, String name, Class<?> type, Object argument)
            throws ReflectiveOperationException {
        return method(target, name, type).invoke(target, argument);
    }

    private static Method method(Object target, String name, Class<?>... types) throws NoSuchMethodException {
        Method method = target.getClass().getDeclaredMethod(name, types);
        method.setAccessible(true);
        return method;
    }

    private Object codec(String name) throws ReflectiveOperationException {
        Constructor<?> constructor = classes.loadClass(CODEC_PACKAGE + name).getDeclaredConstructor(int.class);
        constructor.setAccessible(true);
        return constructor.newInstance(RecordedMessages.MAX_BYTES);
    }

    /** The release and third parties' libraries as the tests have them. */
    private static URL[] classPath() {
        List<Path> paths = new ArrayList<>(jarsIn(Releases.directory()));

        Repository.classPath()
                .filter(entry -> entry.toString().endsWith(".jar"))
                .filter(jar -> !jar.getFileName().toString().startsWith("omnipaxos-"))
                .forEach(paths::add);
        return paths.stream().map(ReleasedNode::url).toArray(URL[]::new);
    }

    private static List<Path> jarsIn(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static URL url(Path path) {
        try {
            return path.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e);
        }
    }

    @Override
    public void close() throws IOException {
        classes.close();
    }
}
