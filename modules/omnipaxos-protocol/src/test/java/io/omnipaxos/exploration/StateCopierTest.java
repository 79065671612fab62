package io.omnipaxos.exploration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class StateCopierTest {

    /** The schedules stop with messages in flight or held, with pending writes, and in the middle of an election or a catch-up. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "3/2/2: +0 crash 2; +6 wait",
                "3/2/2: +0 crash 2; +7 wait",
                "3/2/2 extended: +0 stall 1; +0 hold 2>3; +4 handover 1",
                "3/2/2: +0 drift 1; +0 replace 2; +1 wait",
                "3/2/2: +0 delay 1; +0 wipe 1; +9 wait"
            })
    void aCopyIsIndependentAndContinuesLikeTheOriginal(String text) {
        Schedule schedule = ScheduleParser.parse(text);
        Cluster original = new Cluster(schedule.setup());
        schedule.playOn(original);
        StateDump before = new StateDump(original);

        Cluster copy = StateCopier.copyOf(original);
        assertThat(new StateDump(copy).sharesMutableObjectsWith(before)).isFalse();
        Liveness.check(original, schedule);

        assertThat(new StateDump(original).content()).isNotEqualTo(before.content());
        assertThat(new StateDump(copy).content()).isEqualTo(before.content());
        Liveness.check(copy, schedule);
        assertThat(new StateDump(copy).content()).isEqualTo(new StateDump(original).content());
    }

    @Test
    void aLambdaInACycleRefersToTheCopy() {
        Counter original = new Counter();
        List<Object> state = new ArrayList<>(List.of(original.next, original));

        List<Object> copy = StateCopier.copyOf(state);
        Counter copied = (Counter) copy.get(1);

        assertThat(copied.next.getAsInt()).isEqualTo(1);
        assertThat(copy.get(0)).isSameAs(copied.next);
        assertThat(copied.count).isEqualTo(1);
        assertThat(original.count).isZero();
    }

    static Stream<Object> unsupported() {
        return Stream.of(
                new AtomicLong(),
                new Wrapper(List.of(new Counter())),
                List.of(new Counter()),
                new HashSet<>(Set.of(new Counter())),
                new HashMap<>(Map.of(new Counter(), 1)),
                new Generator());
    }

    @ParameterizedTest
    @MethodSource("unsupported")
    void rejectsWhatItCanNeitherShareNorCopy(Object part) {
        List<Object> state = new ArrayList<>(List.of(part));

        assertThatExceptionOfType(UnsupportedOperationException.class)
                .isThrownBy(() -> StateCopier.copyOf(state))
                .withMessageEndingWith("add a strategy to StateCopier.");
    }

    private static final class Counter {
        private int count;
        private final IntSupplier next = () -> ++count;
    }

    private record Wrapper(List<Counter> counters) {}

    private static final class Generator extends Random {
        private static final long serialVersionUID = 1;
    }
}
