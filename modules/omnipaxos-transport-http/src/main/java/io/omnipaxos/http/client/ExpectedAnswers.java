package io.omnipaxos.http.client;

import io.omnipaxos.http.protocol.Batch;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.HeartbeatRequest;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage.Introduction;
import io.omnipaxos.message.LearningMessage.IntroductionAnswer;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage.AcceptDecide;
import io.omnipaxos.message.ReplicationMessage.AcceptSync;
import io.omnipaxos.message.ReplicationMessage.Accepted;
import io.omnipaxos.message.ReplicationMessage.Prepare;
import io.omnipaxos.message.ReplicationMessage.Promise;
import io.omnipaxos.message.ReplicationMessage.ReadIndexAnswer;
import io.omnipaxos.message.ReplicationMessage.ReadIndexRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What this node is about to say to the messages of one request. It waits a moment for that, so that it travels with the
 * answer to the request instead of a request of its own. None of these messages relies on the order of others. Safe for use
 * by any thread.
 */
final class ExpectedAnswers {

    private static final Map<Class<? extends Message>, Class<? extends Message>> ANSWERED_BY = Map.of(
            HeartbeatRequest.class, HeartbeatReply.class,
            LeaderHeartbeat.class, HeartbeatAnswer.class,
            Prepare.class, Promise.class,
            AcceptSync.class, Accepted.class,
            AcceptDecide.class, Accepted.class,
            ReadIndexRequest.class, ReadIndexAnswer.class,
            Introduction.class, IntroductionAnswer.class);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition allCame = lock.newCondition();
    private final Set<Class<? extends Message>> missing = new HashSet<>();
    private final List<Envelope> answers = new ArrayList<>();
    private final @Nullable Object connection;
    /** The last entry that this node was given to accept. */
    private final long lastIndex;

    private boolean over;
    private @Nullable Consumer<List<Envelope>> taker;

    /**
     * Begins.
     *
     * @param batch that is handed over next
     * @param connection whose requests need not wait for one another, null if this is the only one of its kind
     */
    ExpectedAnswers(Batch batch, @Nullable Object connection) {
        long last = 0;
        for (Envelope envelope : batch.envelopes()) {
            Class<? extends Message> answer = ANSWERED_BY.get(envelope.message().getClass());
            if (answer != null) {
                missing.add(answer);
            }
            last = Math.max(last, lastIndexOf(envelope.message()));
        }
        this.connection = connection;
        this.lastIndex = last;
    }

    /** Returns whether the receiver usually responds to one of these messages at once. */
    static boolean isAnyExpected(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            if (ANSWERED_BY.containsKey(envelope.message().getClass())) {
                return true;
            }
        }
        return false;
    }

    private static long lastIndexOf(Message message) {
        if (message instanceof AcceptDecide accept) {
            return accept.firstIndex() + accept.entries().size() - 1;
        }
        return message instanceof AcceptSync sync
                ? sync.firstIndex() + sync.entries().size() - 1
                : 0;
    }

    /** Whether the request came on a connection on which others may come before it is answered. */
    boolean isOnAnother(@Nullable Object next) {
        return connection != null && connection != next;
    }

    /** Whether there is nothing to wait for. */
    boolean isEmpty() {
        return missing.isEmpty();
    }

    /** Takes a message that is waited for, unless it is large, and says whether it did. */
    boolean offer(Envelope envelope) {
        Message message = envelope.message();
        boolean large = message instanceof Promise promise && !promise.entries().isEmpty();
        return came(message, !large ? envelope : null);
    }

    /** A message travels with the answer to an earlier request. It may say all that this one waits for. */
    void saidBefore(Message message) {
        if (message instanceof Accepted accepted && accepted.acceptedIndex() >= lastIndex) {
            came(message, null);
        }
    }

    private boolean came(Message message, @Nullable Envelope answer) {
        boolean last;
        boolean takes;
        lock.lock();
        try {
            boolean came = !over && missing.remove(message.getClass());
            last = came && missing.isEmpty();
            if (last) {
                allCame.signal();
            }
            takes = came && answer != null;
            if (takes) {
                answers.add(answer);
            }
        } finally {
            lock.unlock();
        }
        if (last) {
            give();
        }
        return takes;
    }

    /** Has all of them given to somebody once they are there, instead of {@link #await}. */
    void giveTo(Consumer<List<Envelope>> somebody) {
        boolean complete;
        lock.lock();
        try {
            taker = somebody;
            complete = over || missing.isEmpty();
        } finally {
            lock.unlock();
        }
        if (complete) {
            give();
        }
    }

    /** Gives away what has come, unless that was done. Nothing is taken in any more then. */
    void give() {
        Consumer<List<Envelope>> somebody;
        lock.lock();
        try {
            somebody = taker;
            taker = null;
            over = true;
        } finally {
            lock.unlock();
        }
        if (somebody != null) {
            somebody.accept(answers);
        }
    }

    /** Waits for all of them, for a bounded time, and takes what has come. Nothing is taken in any more then. */
    List<Envelope> await(long nanos) {
        lock.lock();
        try {
            long left = nanos;
            while (!missing.isEmpty() && left > 0) {
                left = allCame.awaitNanos(left);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            over = true;
            lock.unlock();
        }
        return answers;
    }
}
