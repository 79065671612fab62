package io.omnipaxos.internal.jdbc.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OpenLocksTests {

    @Test
    void lockThatWasReportedAsLostExpiresWithoutBeingClosed() {
        FencedLock granted = mock(FencedLock.class);
        when(granted.key()).thenReturn("key");
        when(granted.isHeld()).thenReturn(true, false);
        FencedLock lock = new OpenLocks(
                        (key, timeout, kept) -> CompletableFuture.completedFuture(Optional.of(granted)), key -> {})
                .tryLock("key")
                .orElseThrow();

        assertThat(lock.isHeld()).isTrue();
        verify(granted, never()).releaseAfter(any());

        assertThat(lock.isHeld()).isFalse();
        assertThat(lock.isHeld()).isFalse();
        verify(granted).releaseAfter(Duration.ofSeconds(45));
    }
}
