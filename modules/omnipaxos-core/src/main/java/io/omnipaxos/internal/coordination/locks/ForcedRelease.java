package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.locks.LockRelease.Outcome;
import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator's request to release a lock. It reads the key first, and then revokes exactly the
 * acquisition that it has read. It needs no session. Used under the monitor.
 */
public final class ForcedRelease {

    private static final Logger LOG = LoggerFactory.getLogger(ForcedRelease.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    public final CompletableFuture<LockRelease> result = new CompletableFuture<>();

    private final Attachment attachment;
    private final Supplier<SessionTable> table;
    private final Locks locks;
    private final String key;
    private final long expectedToken;
    private final long deadlineNanos;

    public ForcedRelease(
            Attachment attachment,
            Supplier<SessionTable> table,
            Locks locks,
            String key,
            long expectedToken,
            Duration wait) {
        this.attachment = attachment;
        this.table = table;
        this.locks = locks;
        this.key = key;
        this.expectedToken = expectedToken;
        this.deadlineNanos = attachment.host.nanos() + Locks.nanos(wait);
    }

    public void begin() {
        then(attachment.log.readBarrier(), _ -> {
            LockProtocol protocol = locks.protocolOf(key);
            if (protocol == null) {
                fail(new AppendException(AppendException.Outcome.NO_LEADER, "Nothing was released: " + Locks.NO_TABLE));
            } else {
                then(protocol.find(key), lock -> revoke(protocol, lock));
            }
        });
    }

    private void revoke(LockProtocol protocol, @Nullable LockEntry lock) {
        if (lock == null || (expectedToken != 0 && expectedToken != lock.token())) {
            refuse(lock);
            return;
        }
        LockStatus status = LockStatus.of(lock, table.get());
        then(protocol.revoke(attachment, lock), wasRevoked -> {
            if (wasRevoked) {
                record(status);
                awaitEnd(protocol, status, lock.token());
            } else {
                then(protocol.find(key), this::refuse);
            }
        });
    }

    private void refuse(@Nullable LockEntry lock) {
        if (lock == null) {
            finish(Outcome.NOT_TAKEN, null);
        } else {
            finish(Outcome.OTHER_TOKEN, LockStatus.of(lock, table.get()));
        }
    }

    private void record(LockStatus lock) {
        String event = lock.holder() == null
                ? "An operator freed lock " + Locks.quoted(key) + ", which was kept until " + lock.keepUntil()
                : "An operator revoked lock " + Locks.quoted(key) + " with token " + lock.token() + " from node "
                        + attachment.label(lock.holder());
        LOG.warn("{}", event);
        attachment.log.lockReleasedByForce(event);
    }

    private void awaitEnd(LockProtocol protocol, LockStatus lock, long token) {
        then(protocol.find(key), found -> {
            if (found == null || found.session() == 0 || found.token() != token) {
                // The holder may have kept the key in the log after the first command.
                attachment.append(
                        new SessionCommand.RevokeLock(key, token, -1, attachment.wallMillis()),
                        _ -> finish(Outcome.RELEASED, lock));
            } else if (attachment.host.nanos() >= deadlineNanos) {
                finish(Outcome.PENDING, lock);
            } else {
                var _ = attachment.later(POLL_INTERVAL, () -> awaitEnd(protocol, lock, token));
            }
        });
    }

    private <T extends @Nullable Object> void then(CompletableFuture<T> step, Consumer<T> next) {
        attachment.after(step, failure -> {
            if (failure == null) {
                next.accept(step.join());
            } else {
                fail(failure);
            }
        });
    }

    private void finish(Outcome outcome, @Nullable LockStatus lock) {
        attachment.complete(result, new LockRelease(outcome, lock));
    }

    public void nodeStopped() {
        fail(new AppendException(AppendException.Outcome.UNKNOWN, "this node was stopped during the release"));
    }

    private void fail(Throwable failure) {
        attachment.pool().execute(() -> result.completeExceptionally(failure));
    }
}
