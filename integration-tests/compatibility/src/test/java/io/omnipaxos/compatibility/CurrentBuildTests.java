package io.omnipaxos.compatibility;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The programs of all releases behave on the current build as their manuals describe. */
@Tag("long")
class CurrentBuildTests {

    @TestFactory
    @Tag("gate")
    Stream<DynamicTest> onPostgres() throws IOException {
        return ProgramRun.onPostgres(Library.current()).run(Library.RELEASES);
    }

    @TestFactory
    Stream<DynamicTest> onMariaDb() throws IOException {
        return ProgramRun.onMariaDb(Library.current()).run(Library.RELEASES);
    }

    @TestFactory
    Stream<DynamicTest> withProcesses() throws IOException {
        return ProgramRun.withProcesses(Library.current()).run(Library.RELEASES);
    }
}
