package io.omnipaxos.coordination;

import io.omnipaxos.lock.FencedLock;
import java.util.concurrent.CompletableFuture;

/** Reads the tokens of locks in virtual time, where no thread may block. */
public final class VisibleTokens {

    private VisibleTokens() {}

    public static CompletableFuture<Long> read(FencedLock lock) {
        return ((LockClaim) lock).readToken();
    }

    /** Returns the token that a read would return, or that of the grant if none is fixed. */
    public static long known(FencedLock lock) {
        return ((LockClaim) lock).knownToken();
    }
}
