package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.locks.LockRelease;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.spring.actuate.ActionDescription;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request to release a lock, which any node accepts.
 *
 * @param token the token that the acquisition must have, or 0
 */
record LockAction(String key, long token) {

    private static final String ACTION = "release-lock";
    private static final String EXAMPLE = "{\"action\":\"release-lock\",\"key\":\"order-42\",\"token\":4711}";

    /** A key in another action is a mistake too: the operator expects that only this lock is affected. */
    static boolean concerns(@Nullable String action, @Nullable String key, @Nullable String token) {
        return isRelease(action) || key != null || token != null;
    }

    static boolean isRelease(@Nullable String action) {
        return ACTION.equals(action);
    }

    /** Whitespace is part of a key. An empty token is refused, because it usually comes from an unset variable. */
    static LockAction of(@Nullable String action, @Nullable String key, @Nullable String token)
            throws ActionRefusedException {
        if (!ACTION.equals(action) || key == null || key.isEmpty()) {
            throw new ActionRefusedException(400, "write release-lock and the key of the lock, as in " + EXAMPLE);
        }
        String advice = "write the token that GET /locks below this endpoint shows, or omit it";
        return new LockAction(key, token == null ? 0 : ActionParameters.number("token", token, advice));
    }

    CompletableFuture<ActionDescription> begin(Coordinator coordinator, NodeDirectory nodes, Duration wait)
            throws ActionRefusedException {
        return coordinator.releaseLock(key, token, wait).thenApply(release -> describe(release, nodes));
    }

    private ActionDescription describe(LockRelease release, NodeDirectory nodes) {
        String lock = "lock '" + ActionParameters.shortened(key) + "'";
        if (release.outcome() == LockRelease.Outcome.NOT_TAKEN) {
            throw refusal(
                    404,
                    lock + " is not taken; keys are case-sensitive, and GET /locks below this endpoint lists them");
        }
        LockStatus status = Objects.requireNonNull(release.lock());
        String holder = status.holder() == null ? "" : nodes.label(status.holder());
        if (release.outcome() == LockRelease.Outcome.OTHER_TOKEN) {
            throw refusal(
                    409,
                    status.token() == null
                            ? lock + " has no holder, and this node does not know its last token; omit the token"
                            : lock + " has token " + status.token() + " now, so it was not released");
        }
        if (release.outcome() == LockRelease.Outcome.PENDING) {
            return ActionDescription.continues(
                    ACTION,
                    lock + " is revoked, but node " + holder
                            + " has not released it yet and may be paused, cut"
                            + " off or down; it is released when that node responds or its session ends");
        }
        return ActionDescription.done(
                ACTION,
                status.holder() == null
                        ? lock + " is released; it had no holder and was kept until " + status.keepUntil()
                        : lock + " is released; node " + holder + " no longer holds token " + status.token());
    }

    private static CompletionException refusal(int status, String message) {
        return new CompletionException(new ActionRefusedException(status, message));
    }
}
