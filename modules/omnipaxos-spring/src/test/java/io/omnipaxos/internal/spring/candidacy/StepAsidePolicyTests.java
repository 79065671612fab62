package io.omnipaxos.internal.spring.candidacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.candidacy.StepAsidePolicy.Check;
import io.omnipaxos.internal.spring.candidacy.StepAsidePolicy.Leader;
import org.junit.jupiter.api.Test;

/** Checks are + passed, - failed and ? pending. Decisions are C candidate, N no candidate and O offer leadership. */
class StepAsidePolicyTests {

    private final StepAsidePolicy policy = new StepAsidePolicy(3, 4, 2);

    @Test
    void shortFailuresChangeNothing() {
        assertThat(decisions("--+--+??+", Leader.ANOTHER_NODE)).isEqualTo("CCCCCCCCC");
    }

    @Test
    void recoveryNeedsConsecutivePassedChecks() {
        assertThat(decisions("---+++-++++", Leader.ANOTHER_NODE)).isEqualTo("CCNNNNNNNNC");
    }

    @Test
    void hangingCheckFailsButASlowOneRecovers() {
        assertThat(decisions("???+?+?+?+", Leader.ANOTHER_NODE)).isEqualTo("CCNNNNNNNC");
    }

    @Test
    void leaderOffersItsLeadershipAfterTheGraceUntilItRecovers() {
        assertThat(decisions("------++++", Leader.THIS_NODE)).isEqualTo("CCCCOOOOOC");
    }

    @Test
    void aHealthyLeaderOnStandbyOffersItsLeadershipAtOnceAndRemainsTheLastResort() {
        policy.setStandby(true);
        assertThat(decisions("+", Leader.THIS_NODE)).isEqualTo("O");
        assertThat(decisions("++++", Leader.ANOTHER_NODE)).isEqualTo("NNNN");
        assertThat(decisions("+++", Leader.NONE)).isEqualTo("NNC");

        policy.setStandby(false);
        assertThat(decisions("+", Leader.ANOTHER_NODE)).isEqualTo("C");
    }

    @Test
    void aNodeOnStandbyThatHasTakenOverWaitsForTheOthersToWithdraw() {
        policy.setStandby(true);
        decisions("++++", Leader.NONE);

        assertThat(decisions("++++", Leader.THIS_NODE)).isEqualTo("CCOO");
    }

    @Test
    void lastResortWithdrawsWhenAnotherNodeLeads() {
        decisions("------", Leader.ANOTHER_NODE);

        assertThat(decisions("----", Leader.NONE)).isEqualTo("NNCC");
        assertThat(decisions("-", Leader.ANOTHER_NODE)).isEqualTo("N");
    }

    @Test
    void electedLastResortWaitsForTheOthersToWithdraw() {
        decisions("--------", Leader.NONE);

        assertThat(decisions("---", Leader.THIS_NODE)).isEqualTo("CCO");
    }

    private String decisions(String checks, Leader leader) {
        StringBuilder decisions = new StringBuilder();
        for (char check : checks.toCharArray()) {
            decisions.append(policy.next(Check.values()["+-?".indexOf(check)], leader)
                    .name()
                    .charAt(0));
        }
        return decisions.toString();
    }
}
