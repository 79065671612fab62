package io.omnipaxos.internal.spring.binding;

import io.omnipaxos.internal.log.embedded.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ResourceUtils;

/**
 * The directory that {@code omnipaxos.storage.directory} means: {@code ~} is the home directory, a {@code file:} URL its
 * path, and blanks or quotes around a path are no part of it.
 *
 * <p>Taken literally, each of them names a directory as well. A node whose data is there already stays there: in another
 * directory it would have forgotten its promises.
 */
public final class StorageDirectory {

    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final Pattern OF_A_SHELL = Pattern.compile("(\\$\\w|%\\w+%|~[^/\\\\]).*");
    private static final Pattern URL = Pattern.compile("(classpath\\*?:|[a-zA-Z][a-zA-Z0-9+.-]+://).*");

    private StorageDirectory() {}

    /**
     * Why a property names no directory and what to write instead, null if it names one.
     *
     * @param written null if it is not set
     */
    public static @Nullable String fault(@Nullable String written) {
        String path = written == null ? "" : withoutQuotes(written);
        if (NodeFiles.hasLog(literal(written))) {
            return null;
        }
        String variable = PropertyText.unsetVariable(path);
        if (variable != null) {
            return "has the variable " + variable + ", which is not set; set it, or write the whole path";
        }
        if (CONTROL.matcher(path).find()) {
            return "contains a tab or a line break, which is how a properties file reads \\t and \\n; write / or"
                    + " \\\\ between directories";
        }
        if (OF_A_SHELL.matcher(path).matches()) {
            return "begins with a name that only a shell expands; write ${HOME} for a variable, ~/ for the home"
                    + " directory, or the whole path";
        }
        if (URL.matcher(path).matches() && !path.startsWith(ResourceUtils.FILE_URL_PREFIX)) {
            return "is not a file URL; write a path, for example /var/lib/omnipaxos";
        }
        try {
            return lacksNameBeyondAscii(meant(path))
                    ? "names a directory with characters beyond ASCII that does not exist. Spring Boot reads a properties"
                            + " file as ISO-8859-1; write them as \\u00e9 there, or use YAML. If the name is right, create the directory"
                    : null;
        } catch (InvalidPathException | IOException invalid) {
            return "is not a valid path: " + invalid.getMessage() + "; write for example ./omnipaxos";
        }
    }

    /** A garbled name would put the files beside their volume. */
    private static boolean lacksNameBeyondAscii(Path directory) {
        return Stream.iterate(directory, missing -> missing != null && !Files.exists(missing), Path::getParent)
                .anyMatch(
                        missing -> String.valueOf(missing.getFileName()).chars().anyMatch(letter -> letter > '~'));
    }

    /**
     * The directory of a property without a fault.
     *
     * @param written null if it is not set
     * @param otherwise the directory then
     */
    public static Path of(@Nullable String written, Path otherwise) {
        Path literal = literal(written);
        String path = written == null ? "" : withoutQuotes(written);
        try {
            Path meant = path.isEmpty() ? otherwise : meant(path);
            return literal != null && NodeFiles.hasLog(literal) && !NodeFiles.hasLog(meant) ? literal : meant;
        } catch (IOException noFile) {
            throw new InvalidPathException(path, String.valueOf(noFile.getMessage()));
        }
    }

    private static Path meant(String path) throws IOException {
        if (path.startsWith(ResourceUtils.FILE_URL_PREFIX)) {
            return ResourceUtils.getFile(path).toPath();
        }
        boolean isBelowHome = path.equals("~") || path.startsWith("~/") || path.startsWith("~\\");
        return isBelowHome ? Path.of(System.getProperty("user.home"), path.substring(1)) : Path.of(path);
    }

    private static String withoutQuotes(String written) {
        String stripped = PropertyText.strip(written);
        Matcher quoted = QUOTED.matcher(stripped);
        return quoted.matches() ? PropertyText.strip(quoted.group(2)) : stripped;
    }

    /** An empty path is the working directory; null if the text is no path. */
    private static @Nullable Path literal(@Nullable String written) {
        try {
            return Path.of(written == null ? "" : written);
        } catch (InvalidPathException noPath) {
            return null;
        }
    }
}
