package io.omnipaxos.exploration;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

@Tag("long")
@Tag("exhaustive")
class DeepSearchTest {

    @TestFactory
    Stream<DynamicTest> noScheduleBreaksAnInvariant() {
        return Searches.asTests(Searches.deep());
    }
}
