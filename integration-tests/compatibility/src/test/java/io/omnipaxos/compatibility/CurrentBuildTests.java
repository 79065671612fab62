package io.omnipaxos.compatibility;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The programs of all releases behave on the current build as their manuals describe. */
@Tag("long")
class CurrentBuildTests {

    @TestFactory
    @Tag("gate")
    Stream<DynamicTest> lastReleaseOnPostgres() throws IOException {
        return ProgramRun.onPostgres(Library.current()).run(List.of(Library.lastRelease()));
    }

    @TestFactory
    @Tag("releases")
    Stream<DynamicTest> earlierReleasesOnPostgres() throws IOException {
        return ProgramRun.onPostgres(Library.current(), "postgres-earlier").run(Library.earlierReleases());
    }

    @TestFactory
    @Tag("releases")
    Stream<DynamicTest> onMariaDb() throws IOException {
        return ProgramRun.onMariaDb(Library.current()).run(Library.RELEASES);
    }

    @TestFactory
    @Tag("releases")
    Stream<DynamicTest> withProcesses() throws IOException {
        return ProgramRun.withProcesses(Library.current()).run(Library.RELEASES);
    }
}
