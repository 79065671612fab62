package io.omnipaxos.internal.jobs.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.report.Problems.Kind;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProblemsTests {

    private static final Kind ADOPTED = Kind.ofMethod(ExternalLock.NAME_PREFIX + "send");

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "TIMED_OUT", "STILL_RUNNING", "SCHEDULER_BUSY", "ABANDONED_RUNS"})
    void aProblemOfOneNodeNamesIt(Reason reason) {
        assertThat(Problems.text(reason, Kind.ofMethod("billing"), "7")).contains("node 7", "step-aside");
        assertThat(Problems.text(reason, Kind.KEYED, "7")).contains("node 7", "step-aside");
        assertThat(Problems.text(reason, ADOPTED, "7")).contains("node 7");
    }

    @Test
    void theErrorPrecedesTheAdviceAboutPools() {
        assertThat(Problems.of(Reason.FAILED, Kind.LEADER_ONLY, "7", 0, 0, "Error: no invoice")
                        .message())
                .containsSubsequence("node 7", "Error: no invoice", "HikariCP");
    }

    @ParameterizedTest
    @EnumSource
    void anAdoptedMethodGetsNoAdviceThatItCannotFollow(Reason reason) {
        assertThat(Problems.text(reason, ADOPTED, "7")).doesNotContain("step-aside", "@LeaderOnly");
    }
}
