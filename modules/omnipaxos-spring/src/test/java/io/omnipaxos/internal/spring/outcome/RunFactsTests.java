package io.omnipaxos.internal.spring.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.outcome.RunFacts.Ending;
import io.omnipaxos.internal.spring.outcome.RunFacts.Stop;
import io.omnipaxos.internal.spring.outcome.RunFacts.Transactions;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunFactsTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # stop      | ending      | intact      | rolled back | disrupted   | refused
            NONE        | NOT_ENTERED | SKIPPED     | FAILED      | INTERRUPTED | INTERRUPTED
            NONE        | RETURNED    | SUCCEEDED   | FAILED      | INTERRUPTED | INTERRUPTED
            NONE        | THREW       | FAILED      | FAILED      | INTERRUPTED | INTERRUPTED
            GRANT_ENDED | NOT_ENTERED | SKIPPED     | INTERRUPTED | INTERRUPTED | INTERRUPTED
            GRANT_ENDED | RETURNED    | SUCCEEDED   | INTERRUPTED | INTERRUPTED | INTERRUPTED
            GRANT_ENDED | THREW       | INTERRUPTED | INTERRUPTED | INTERRUPTED | INTERRUPTED
            INTERRUPTED | NOT_ENTERED | INTERRUPTED | INTERRUPTED | INTERRUPTED | INTERRUPTED
            INTERRUPTED | RETURNED    | INTERRUPTED | INTERRUPTED | INTERRUPTED | INTERRUPTED
            INTERRUPTED | THREW       | INTERRUPTED | INTERRUPTED | INTERRUPTED | INTERRUPTED
            TIMED_OUT   | NOT_ENTERED | TIMED_OUT   | TIMED_OUT   | TIMED_OUT   | TIMED_OUT
            TIMED_OUT   | RETURNED    | TIMED_OUT   | TIMED_OUT   | TIMED_OUT   | TIMED_OUT
            TIMED_OUT   | THREW       | TIMED_OUT   | TIMED_OUT   | TIMED_OUT   | TIMED_OUT
            CANCELLED   | NOT_ENTERED | CANCELLED   | CANCELLED   | CANCELLED   | CANCELLED
            CANCELLED   | RETURNED    | CANCELLED   | CANCELLED   | CANCELLED   | CANCELLED
            CANCELLED   | THREW       | CANCELLED   | CANCELLED   | CANCELLED   | CANCELLED
            """)
    void outcomeFollowsFromTheFacts(
            Stop stop, Ending ending, Outcome intact, Outcome rolledBack, Outcome disrupted, Outcome refused) {
        assertThat(Arrays.stream(Transactions.values())
                        .map(transactions -> new RunFacts(ending, stop, transactions).outcome()))
                .containsExactly(intact, rolledBack, disrupted, refused);
    }

    @Test
    void runWithSeveralCallsSucceedsOnlyIfNoneIsIncomplete() {
        RunFacts returned = RunFacts.NONE.and(Ending.RETURNED);

        assertThat(returned.and(RunFacts.NONE).outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(RunFacts.NONE.and(Ending.THREW).and(returned).outcome()).isEqualTo(Outcome.FAILED);
        assertThat(returned.and(returned.and(Transactions.REFUSED)).outcome()).isEqualTo(Outcome.INTERRUPTED);
    }
}
