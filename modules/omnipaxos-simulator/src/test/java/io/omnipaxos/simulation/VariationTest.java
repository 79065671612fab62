package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("component")
class VariationTest {

    private static final Scenario ORIGINAL = Scenario.parse("""
            seed 7
            nodes 3
            spares 1
            100 isolate 1
            100 put 2 5
            900 reconfigure 2 2 1 2 4
            1000 cut 1 3
            """);

    @Test
    void sameNumberGivesTheSameScenarioAndAnotherNumberAnother() {
        assertThat(Variation.of(ORIGINAL, 3)).isEqualTo(Variation.of(ORIGINAL, 3));
        assertThat(Variation.of(ORIGINAL, 3)).isNotEqualTo(Variation.of(ORIGINAL, 4));
    }

    @Test
    void theSameHappensInTheSameOrderToOtherMembers() {
        for (long number = 0; number < 100; number++) {
            List<Action> plan = Variation.of(ORIGINAL, number).plan();

            assertThat(plan)
                    .extracting(Action::kind)
                    .containsExactly(ActionKind.ISOLATE, ActionKind.PUT, ActionKind.RECONFIGURE, ActionKind.CUT);
            assertThat(plan.get(1).atMillis()).isEqualTo(plan.get(0).atMillis());
            assertThat(plan.get(2).atMillis() - plan.get(1).atMillis()).isBetween(533L, 1200L);
            long isolated = plan.get(0).argument(0);
            assertThat(isolated).isBetween(1L, 3L);
            assertThat(plan.get(1).arguments().get(1)).isEqualTo(5);
            assertThat(plan.get(2).arguments())
                    .containsExactly(2L, 2L, isolated, plan.get(1).argument(0), 4L);
            assertThat(plan.get(3).argument(0)).isEqualTo(isolated);
        }
    }
}
