package io.omnipaxos.internal.token;

import java.util.concurrent.CompletableFuture;

/**
 * How a leadership replaces its token: by a handover to the same node. Thread-safe.
 *
 * <p>Jobs use it to fence a hung run, for whose work no handover waits any longer, and to take a job from another
 * leadership whose token was higher.
 */
public interface TokenRenewal {

    /**
     * Drains the work of a token, and continues with a higher one. Does nothing if the token has already ended.
     *
     * @return completes with true when the token has ended, or with false if no handover is possible now
     */
    CompletableFuture<Boolean> renew(long token);
}
