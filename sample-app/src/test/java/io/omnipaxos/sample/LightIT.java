package io.omnipaxos.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;

/** What the starter adds to the jar of an application. */
class LightIT {

    private static final String LIBRARIES = "BOOT-INF/lib/";
    private static final long MOST_BYTES = 5_350_000;

    @Test
    void theStarterAddsLittleToAnApplicationAndNoLibraryForHttp() throws IOException {
        try (JarFile jar = new JarFile(System.getProperty("sample.jar"))) {
            List<? extends ZipEntry> libraries = jar.stream()
                    .filter(entry -> entry.getName().startsWith(LIBRARIES))
                    .toList();
            assertThat(libraries).extracting(ZipEntry::getName).noneMatch(name -> name.contains("httpcore"));

            List<Long> own = libraries.stream()
                    .filter(library -> library.getName().startsWith(LIBRARIES + "omnipaxos-"))
                    .map(ZipEntry::getSize)
                    .toList();
            assertThat(own).hasSizeGreaterThanOrEqualTo(2);
            assertThat(own.stream().mapToLong(Long::longValue).sum()).isLessThan(MOST_BYTES);
        }
    }
}
