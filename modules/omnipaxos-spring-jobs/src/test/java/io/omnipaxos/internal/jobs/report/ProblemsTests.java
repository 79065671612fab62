package io.omnipaxos.internal.jobs.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.report.Problems.Kind;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProblemsTests {

    private static final Kind ADOPTED = Kind.ofMethod(ExternalLock.NAME_PREFIX + "send");

    private static final String EXHAUSTED =
            "Error: java.sql.SQLTransientConnectionException: HikariPool-1 - Connection is not available,"
                    + " request timed out after 30000ms (total=10, active=10, idle=0, waiting=0)";

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "TIMED_OUT", "STILL_RUNNING", "SCHEDULER_BUSY", "ABANDONED_RUNS"})
    void aProblemOfOneNodeNamesIt(Reason reason) {
        for (Kind kind : Kind.values()) {
            assertThat(Problems.text(reason, kind, "7")).contains("node 7").doesNotContain("step-aside");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER_ONLY", "KEYED"})
    void anExhaustedPoolGetsAdviceBeforeItsError(Kind kind) {
        assertThat(message(Reason.FAILED, kind, EXHAUSTED))
                .contains("omnipaxos.step-aside.enabled=true")
                .endsWith(EXHAUSTED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Error: java.io.IOException: no invoice",
                EXHAUSTED + "; caused by java.net.ConnectException: Connection refused"
            })
    void anotherErrorGetsNoAdviceAboutPools(String error) {
        assertThat(message(Reason.FAILED, Kind.LEADER_ONLY, error))
                .doesNotContain("step-aside")
                .endsWith(error);
    }

    @ParameterizedTest
    @EnumSource
    void anAdoptedMethodGetsNoAdviceThatItCannotFollow(Reason reason) {
        assertThat(message(reason, ADOPTED, EXHAUSTED)).doesNotContain("step-aside", "@LeaderOnly");
    }

    private static String message(Reason reason, Kind kind, String detail) {
        return Problems.of(reason, kind, "7", 0, 0, detail).message();
    }
}
