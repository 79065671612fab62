package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import io.omnipaxos.replica.Input;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Inputs that wait for the next step. During a write, those that would read or extend the log are postponed, and heartbeats
 * overtake them. This bounds the pending writes, and lets one sync serve everything that arrived during the previous one.
 *
 * <p>Any thread may add inputs. Only the loop takes them.
 */
final class Inbox {

    static final int MAX_MESSAGES = 8192;
    static final int MAX_POSTPONED = 1024;

    /** Enough for one sync to serve many, and few enough that ticks come between. */
    private static final int MAX_MESSAGES_PER_STEP = 256;

    private static final Set<Class<? extends Message>> LOG_MESSAGES = Set.of(
            ReplicationMessage.Prepare.class,
            ReplicationMessage.Promise.class,
            ReplicationMessage.AcceptSync.class,
            ReplicationMessage.AcceptDecide.class,
            ReplicationMessage.Accepted.class,
            ReplicationMessage.Decide.class,
            ReplicationMessage.ForwardedAppend.class,
            LearningMessage.Fetch.class,
            LearningMessage.Decided.class,
            LearningMessage.SnapshotPiece.class);

    private final BlockingQueue<Input> messages = new ArrayBlockingQueue<>(MAX_MESSAGES);
    private final Queue<Input> own = new ConcurrentLinkedQueue<>();
    private final Queue<Input> postponed = new ArrayDeque<>();

    static boolean needsLog(Input input) {
        return input instanceof Input.Received received
                ? LOG_MESSAGES.contains(received.envelope().message().getClass())
                : input instanceof Input.SnapshotTaken;
    }

    /** Adds a peer's message, and returns whether there was room for it. */
    boolean offer(Input.Received message) {
        return messages.offer(message);
    }

    /** Adds an input of this node, which is never rejected or dropped. */
    void add(Input input) {
        own.add(input);
    }

    void drainTo(List<Input> inputs, boolean writing) {
        for (Input input = own.poll(); input != null; input = own.poll()) {
            if (writing && needsLog(input)) {
                postponed.add(input);
            } else {
                inputs.add(input);
            }
        }
        int room = MAX_MESSAGES_PER_STEP;
        for (; !writing && room > 0 && !postponed.isEmpty(); room--) {
            inputs.add(postponed.remove());
        }
        for (; room > 0; room--) {
            Input message = messages.poll();
            if (message == null) {
                return;
            }
            if (!writing || !needsLog(message)) {
                inputs.add(message);
            } else if (postponed.size() < MAX_POSTPONED) {
                // Beyond the limit, the message counts as lost and the protocol sends it again.
                postponed.add(message);
            }
        }
    }

    /** Returns whether {@link #drainTo} left messages that another call would take. */
    boolean hasMore(boolean writing) {
        return !messages.isEmpty() || (!writing && !postponed.isEmpty());
    }
}
