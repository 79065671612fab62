package io.omnipaxos.compatibility;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The programs behave on the current build as the manual of the last release describes. */
@Tag("long")
@Tag("releases")
class CurrentBuildTests {

    @TestFactory
    Stream<DynamicTest> onPostgres() throws IOException {
        return ProgramRun.onPostgres(Library.current()).run();
    }

    @TestFactory
    Stream<DynamicTest> onMariaDb() throws IOException {
        return ProgramRun.onMariaDb(Library.current()).run();
    }

    @TestFactory
    Stream<DynamicTest> withProcesses() throws IOException {
        return ProgramRun.withProcesses(Library.current()).run();
    }
}
