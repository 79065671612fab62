package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.keys.KeyLimit;
import org.junit.jupiter.api.Test;

class KeyLimitTests {

    @Test
    void aSmallHeapLowersTheLimitAndIsNamed() {
        KeyLimit limit = new KeyLimit(100_000, 128 << 20);

        assertThat(limit.keys()).isEqualTo(20_480);
        assertThat(limit.describe(30_000)).contains("a heap of 128 MB holds only 20480", "-Xmx");
    }

    @Test
    void anUnlimitedHeapLeavesTheConfiguredLimit() {
        KeyLimit limit = new KeyLimit(20_000, Long.MAX_VALUE);

        assertThat(limit.keys()).isEqualTo(20_000);
        assertThat(limit.describe(20_001)).contains("max-keys is 20000").doesNotContain("heap");
    }
}
