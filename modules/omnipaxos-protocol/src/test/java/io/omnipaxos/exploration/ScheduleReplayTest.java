package io.omnipaxos.exploration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays the schedule in the system property {@code schedule} and prints its trace. Without one, it replays the recorded schedules. */
class ScheduleReplayTest {

    private static final @Nullable String GIVEN = System.getProperty("schedule");

    private static final List<String> RECORDED = List.of(
            // The leader sends two heartbeats at the same monotonic time, one before and one after a suspension.
            "3/2/2: +0 extend; +0 suspend 2",
            // The lease of a suspended leader ends between two milliseconds of its wall clock.
            "3/2/2: +0 cut 1-2; +6 campaign 1; +1 wait; +0 suspend 2; +0 drift 2",
            // The preferred successor reaches a read quorum only if it counts a node that cannot store a promise.
            "5/4/2: +0 drop 5>3; +0 stall 2");

    static List<String> schedules() {
        return GIVEN == null ? RECORDED : List.of(GIVEN);
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void theScheduleBreaksNoInvariant(String text) {
        Schedule schedule = ScheduleParser.parse(text);
        List<String> trace = new ArrayList<>();

        try {
            schedule.checkOn(Trace.cluster(schedule.setup(), trace::add));
        } finally {
            if (GIVEN != null) {
                trace.forEach(System.out::println);
            }
        }

        assertThat(trace).anyMatch(line -> line.contains(" applies "));
        schedule.steps()
                .forEach(step -> assertThat(trace).anyMatch(line -> line.endsWith("=== " + step.disturbance())));
    }
}
