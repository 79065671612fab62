package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.protocol.Batch;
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

    private boolean over;

    /**
     * Begins.
     *
     * @param batch that is handed over next
     */
    ExpectedAnswers(Batch batch) {

        for (Envelope envelope : batch.envelopes()) {
            Class<? extends Message> answer = ANSWERED_BY.get(envelope.message().getClass());
            if (answer != null) {
                missing.add(answer);
            }
        }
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

    /** Whether there is nothing to wait for. */
    boolean isEmpty() {
        return missing.isEmpty();
    }

    /** Takes a message that is waited for, unless it is large, and returns whether it did. */
    boolean offer(Envelope envelope) {
        Message message = envelope.message();
        boolean large = message instanceof Promise promise && !promise.entries().isEmpty();
        lock.lock();
        try {
            if (over || !missing.remove(message.getClass())) {
                return false;
            }
            if (!large) {
                answers.add(envelope);
            }
            if (missing.isEmpty()) {
                allCame.signal();
            }
            return !large;
        } finally {
            lock.unlock();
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
