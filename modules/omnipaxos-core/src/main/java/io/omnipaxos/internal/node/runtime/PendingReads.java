package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.AppendException.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads that wait for the leader's answer, or until enough is applied here. Reads that begin before the leader is asked
 * share one question, so many at once cost as little as one. Safe for use by any thread.
 */
public final class PendingReads {

    private final int limit;
    private final long timeoutNanos;
    private final long resendNanos;
    private final long graceNanos;
    private final Executor answers;

    /** Questions without an answer, by number. The answer to a later one also answers those before it. */
    private final TreeMap<Long, Question> unanswered = new TreeMap<>();
    /** Reads by the index that must be applied first. */
    private final TreeMap<Long, List<Read>> answered = new TreeMap<>();
    /** The last of the unanswered, until the leader is asked. */
    private @Nullable Question gathering;

    private int open;
    private long lastNumber;
    private boolean closed;

    private record Read(CompletableFuture<Long> future, long deadlineNanos) {}

    private static final class Question {
        private final List<Read> reads = new ArrayList<>();
        private long askedAtNanos;
        /** There was no leader when it was asked last. */
        private boolean waitsForLeader;

        /** The end of the grace. It begins once the leader is known to be lost, which can take an extended lease. */
        private long leaderlessNanos = Long.MAX_VALUE;
    }

    /** @param graceNanos for how long a read waits for a leader where there is none */
    PendingReads(int limit, long timeoutNanos, long resendNanos, long graceNanos, Executor answers) {
        this.limit = limit;
        this.timeoutNanos = timeoutNanos;
        this.resendNanos = resendNanos;
        this.graceNanos = graceNanos;
        this.answers = answers;
    }

    /**
     * A read that was registered.
     *
     * @param number of its question
     * @param isFirst whether no read before it has the same question: then {@link #ask} must be called
     */
    public record Registered(long number, boolean isFirst, CompletableFuture<Long> future) {}

    public synchronized Registered register(long nowNanos) {
        if (closed) {
            throw new AppendException(Outcome.NO_LEADER, "this node has stopped");
        }
        if (open >= limit) {
            throw new AppendException(
                    Outcome.OVERLOADED, limit + " reads of this node are already pending; try again later");
        }
        Read read = new Read(new CompletableFuture<>(), nowNanos + timeoutNanos);
        Question question = gathering;
        boolean isFirst = question == null;
        if (question == null) {
            question = new Question();
            question.askedAtNanos = nowNanos;
            gathering = question;
            unanswered.put(++lastNumber, question);
        }
        question.reads.add(read);
        open++;
        return new Registered(lastNumber, isFirst, read.future);
    }

    /**
     * The leader is about to be asked: later reads need another question.
     *
     * @return the number of the question, 0 if it is not needed any more
     */
    public synchronized long ask(long nowNanos) {
        Question question = gathering;
        gathering = null;
        if (question == null) {
            return 0;
        }
        question.askedAtNanos = nowNanos;
        return lastNumber;
    }

    /** Returns the deadline of the oldest open read, which identifies it, or 0 if there is none. */
    public synchronized long oldest() {
        if (answered.isEmpty() && unanswered.isEmpty()) {
            // The usual case, which is asked for with every tick.
            return 0;
        }
        return Stream.concat(
                        answered.values().stream(), unanswered.values().stream().map(question -> question.reads))
                .flatMap(List::stream)
                .findFirst()
                .map(Read::deadlineNanos)
                .orElse(0L);
    }

    /** The number of the question that must be asked again, 0 if there is none. */
    public synchronized long due(long nowNanos) {
        long last = 0;
        boolean due = false;
        for (Map.Entry<Long, Question> each : unanswered.entrySet()) {
            Question question = each.getValue();
            if (question != gathering) {
                last = each.getKey();
                due |= question.waitsForLeader || nowNanos - question.askedAtNanos >= resendNanos;
            }
        }
        if (!due) {
            return 0;
        }
        for (Question question : unanswered.headMap(last, true).values()) {
            question.waitsForLeader = false;
            question.askedAtNanos = nowNanos;
        }
        return last;
    }

    /** The known leader has no lease. Its reads wait without a grace, because it stays the leader for up to an extended lease. */
    public synchronized void deferred(long number) {
        unanswered.headMap(number, true).values().forEach(question -> question.waitsForLeader = true);
    }

    /** The leader has answered; what is applied already must be told again with {@link #appliedThrough} afterwards. */
    public void answered(long number, long index, long nowNanos) {
        List<Read> unanswerable = new ArrayList<>();
        synchronized (this) {
            SortedMap<Long, Question> asked = unanswered.headMap(number, true);
            if (number >= lastNumber) {
                gathering = null;
            }
            if (index < 0) {
                for (Question question : asked.values()) {
                    question.waitsForLeader = true;
                    question.leaderlessNanos = Math.min(question.leaderlessNanos, question.askedAtNanos + graceNanos);
                    moveTo(unanswerable, question.reads, read -> nowNanos >= question.leaderlessNanos);
                }
                asked.values().removeIf(question -> question.reads.isEmpty());
            } else {
                List<Read> waiting = answered.computeIfAbsent(index, unseen -> new ArrayList<>());
                asked.values().forEach(question -> waiting.addAll(question.reads));
                asked.clear();
            }
        }
        fail(unanswerable, Outcome.NO_LEADER, "no leader is available to this node; try again later");
    }

    public void appliedThrough(long index) {
        List<Read> done = new ArrayList<>();
        synchronized (this) {
            SortedMap<Long, List<Read>> applied = answered.headMap(index, true);
            applied.values().forEach(done::addAll);
            applied.clear();
            open -= done.size();
        }
        done.forEach(read -> answers.execute(() -> read.future.complete(index)));
    }

    void expire(long nowNanos) {
        List<Read> late = take(read -> nowNanos >= read.deadlineNanos);
        if (!late.isEmpty()) {
            fail(late, Outcome.UNKNOWN, "no response within " + timeoutNanos / 1_000_000 + " ms");
        }
    }

    void close(String reason) {
        synchronized (this) {
            closed = true;
        }
        fail(take(read -> true), Outcome.UNKNOWN, reason);
    }

    private void fail(List<Read> reads, Outcome outcome, String message) {
        reads.forEach(read ->
                answers.execute(() -> read.future.completeExceptionally(new AppendException(outcome, message))));
    }

    private synchronized List<Read> take(Predicate<Read> which) {
        List<Read> taken = takeUnanswered(unanswered.values(), which);
        answered.values().removeIf(reads -> {
            moveTo(taken, reads, which);
            return reads.isEmpty();
        });
        return taken;
    }

    /** A question that nobody waits for any more is not asked again. */
    private List<Read> takeUnanswered(Collection<Question> questions, Predicate<Read> which) {
        List<Read> taken = new ArrayList<>();
        for (Iterator<Question> each = questions.iterator(); each.hasNext(); ) {
            Question question = each.next();
            moveTo(taken, question.reads, which);
            if (question.reads.isEmpty()) {
                each.remove();
                gathering = question == gathering ? null : gathering;
            }
        }
        return taken;
    }

    private void moveTo(List<Read> taken, List<Read> reads, Predicate<Read> which) {
        int before = taken.size();
        reads.removeIf(read -> which.test(read) && taken.add(read));
        open -= taken.size() - before;
    }
}
