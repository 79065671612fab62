package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.keys.KeyLimit;
import io.omnipaxos.internal.support.heap.HeapBudget;
import org.junit.jupiter.api.Test;

class KeyLimitTests {

    @Test
    void aSmallHeapLowersTheLimitAndIsNamed() {
        KeyLimit limit = new KeyLimit("sync", 100_000, new HeapBudget(128 << 20));

        assertThat(limit.keys()).isEqualTo(17_920);
        assertThat(limit.describe(30_000)).contains("holds only 17920", "-Xmx");
    }

    @Test
    void anUnlimitedHeapLeavesTheConfiguredLimit() {
        KeyLimit limit = new KeyLimit("sync", 20_000, new HeapBudget(Long.MAX_VALUE));

        assertThat(limit.keys()).isEqualTo(20_000);
        assertThat(limit.describe(20_001)).contains("max-keys is 20000").doesNotContain("heap");
    }
}
