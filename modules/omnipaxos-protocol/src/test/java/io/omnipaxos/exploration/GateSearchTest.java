package io.omnipaxos.exploration;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

@Tag("long")
@Tag("gate")
class GateSearchTest {

    @TestFactory
    Stream<DynamicTest> noScheduleBreaksAnInvariant() {
        return Searches.asTests(Searches.gate());
    }
}
