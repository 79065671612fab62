package io.omnipaxos.internal.jobs.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.junit.jupiter.api.Test;

class KeepAliveProviderTests {

    @Test
    void adoptionKnowsTheClassNameOfTheProvider() {
        assertThat(ShedLockAdoption.KEEP_ALIVE_PROVIDER).isEqualTo(KeepAliveLockProvider.class.getName());
    }
}
