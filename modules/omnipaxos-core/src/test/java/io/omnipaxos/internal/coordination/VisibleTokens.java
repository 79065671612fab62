package io.omnipaxos.internal.coordination;

import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reads the tokens of locks in virtual time, where no thread may block. */
public final class VisibleTokens {

    private VisibleTokens() {}

    public static CompletableFuture<Long> read(FencedLock lock) {
        return ((LockClaim) lock).token.read();
    }

    /** Blocks like {@link FencedLock#fencingToken()}, with a limit after an interrupt that no test reaches. */
    public static long await(FencedLock lock) {
        return ((LockClaim) lock).token.await(Duration.ofHours(1));
    }

    /** Returns the token that a read would return, or that of the grant if none is fixed. */
    public static long known(FencedLock lock) {
        return ((LockClaim) lock).token.known();
    }
}
