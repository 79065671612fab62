package io.omnipaxos.compatibility;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/** The control: a program that fails on its own release expects something that the release did not do. */
@Tag("long")
@Tag("releases")
@ParameterizedClass
@FieldSource("io.omnipaxos.compatibility.Library#RELEASES")
class OwnReleaseTests {

    private final Library release;

    OwnReleaseTests(Library release) {
        this.release = release;
    }

    @TestFactory
    Stream<DynamicTest> onPostgres() throws IOException {
        return ProgramRun.onPostgres(release).run(List.of(release));
    }

    @TestFactory
    Stream<DynamicTest> onMariaDb() throws IOException {
        return ProgramRun.onMariaDb(release).run(List.of(release));
    }

    @TestFactory
    Stream<DynamicTest> withProcesses() throws IOException {
        return ProgramRun.withProcesses(release).run(List.of(release));
    }
}
