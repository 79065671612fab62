package io.omnipaxos.internal.support.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.support.heap.HeapBudget.Kind;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapBudgetTest {

    private static final long MB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"KEYS, MAPS, LOCKS", "MAPS, LOCKS, KEYS", "LOCKS, KEYS, MAPS"})
    void usersThatTakeAllTheyMayStayWithinTheBudgetAndEachGetsSome(Kind first, Kind second, Kind third) {
        HeapBudget budget = new HeapBudget(128 * MB);

        long[] taken = {fill(budget, first, ""), fill(budget, second, ""), fill(budget, third, "")};

        assertThat(taken[0] + taken[1] + taken[2]).isEqualTo(80 * MB);
        assertThat(Math.min(taken[1], taken[2])).isGreaterThanOrEqualTo(5 * MB);
    }

    @Test
    void keyedJobsShareTheRoomOfKeys() {
        HeapBudget budget = new HeapBudget(128 * MB);
        budget.share(Kind.KEYS, "export", () -> 30 * MB);

        assertThat(fill(budget, Kind.KEYS, "sync")).isEqualTo(40 * MB);
    }

    @Test
    void roomReturnsWhenAnotherUserShrinks() {
        HeapBudget budget = new HeapBudget(1024 * MB);
        AtomicLong keys = new AtomicLong(600 * MB);
        budget.share(Kind.KEYS, "export", keys::get);
        LongSupplier maps = budget.share(Kind.MAPS, "", () -> 0);
        assertThat(maps.getAsLong()).isEqualTo(120 * MB);

        keys.set(0);

        assertThat(maps.getAsLong()).isEqualTo(512 * MB);
    }

    private static long fill(HeapBudget budget, Kind kind, String name) {
        AtomicLong used = new AtomicLong();
        used.set(budget.share(kind, name, used::get).getAsLong());
        return used.get();
    }
}
