package io.omnipaxos.exploration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SearchTest {

    private static final Setup THREE = Setup.of(3, 2, 2);

    @Test
    void triesEachDisturbanceAtEachMomentOfItsWindowWithAnyNumberOfThreads() {
        Search pauses = Search.of(Schedule.of(THREE), Disturbance.all(THREE, Kind.PAUSE), 1, 2);

        Coverage alone = pauses.run(Cluster::new, 1);

        // No pause, one of three nodes, and then one of the other two at either of two ticks.
        assertThat(alone.schedules()).isEqualTo(1 + 3 + 3 * 2 * 2);
        assertThat(pauses.run(Cluster::new, 3)).hasToString(alone.toString());
    }

    @Test
    void cutsGiveEveryTopologyButTheCompleteOne() {
        assertThat(Disturbance.all(Setup.of(5, 3, 3), Kind.CUT)).hasSize(1023).doesNotHaveDuplicates();
    }

    @Test
    void reportsAShortestScheduleWithACommandThatReproducesIt() {
        Function<Setup, Cluster> longLeases =
                setup -> new Cluster(setup, Defects.leasesOf(2 * Setup.TIMEOUT), own -> List.of(new SingleLease(own)));
        Search search = Search.of(Schedule.of(THREE), Disturbance.all(THREE, Kind.PAUSE), 1, 5);

        Counterexample found = catchThrowableOfType(Counterexample.class, () -> search.run(longLeases, 2));

        assertThat(found)
                .hasMessageStartingWith("Two leases")
                .hasMessageEndingWith(
                        "./mvnw -q test -pl :omnipaxos-protocol -Dtest=ScheduleReplayTest -Dschedule='3/2/2: +0 pause 2'");
        assertThatThrownBy(() -> found.schedule().checkOn(longLeases.apply(THREE)))
                .hasMessage(found.getMessage());
    }
}
