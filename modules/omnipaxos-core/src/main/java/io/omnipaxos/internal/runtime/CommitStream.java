package io.omnipaxos.internal.runtime;

import io.omnipaxos.apply.CommandReplay;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.node.CommittedCommand;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions to the commands that were applied here. Each is fed from the storage by its own demand; the loop
 * reads for it, a little at a time, and holds nothing for anybody.
 */
public final class CommitStream {

    public static final int MAX_SUBSCRIPTIONS = 64;
    /** Small, as the loop does nothing else while it reads. */
    private static final long PIECE_BYTES = 1 << 16;

    private final LogReader storage;
    private final LongSupplier compactedIndex;
    private final Supplier<CommandReplay> replays;
    private final Executor loop;
    private final Runnable news;
    private final Executor answers;
    private final Set<CommitSubscription> open = ConcurrentHashMap.newKeySet();
    private volatile long readableThrough;
    private @Nullable String closed;

    /**
     * @param loop runs tasks on the loop's thread, as long as that runs
     * @param news lets the loop soon tell what was applied before anybody was subscribed
     * @param answers where subscribers are called
     */
    public CommitStream(
            LogReader storage,
            LongSupplier compactedIndex,
            Supplier<CommandReplay> replays,
            Executor loop,
            Runnable news,
            Executor answers) {
        this.replays = replays;
        this.storage = storage;
        this.compactedIndex = compactedIndex;
        this.loop = loop;
        this.news = news;
        this.answers = answers;
    }

    /** Any thread. */
    public void subscribe(long fromIndex, Flow.Subscriber<? super CommittedCommand> subscriber) {
        CommitSubscription subscription =
                new CommitSubscription(this, storage, fromIndex, Objects.requireNonNull(subscriber), answers);
        String refusal = add(subscription);
        if (refusal == null) {
            news.run();
            subscription.begin();
        } else {
            refuse(subscriber, refusal);
        }
    }

    CommandReplay newReplay() {
        return replays.get();
    }

    /** Ends a subscription before it has begun. */
    public static void refuse(Flow.Subscriber<?> subscriber, String reason) {
        subscriber.onSubscribe(new Flow.Subscription() {
            @Override
            public void request(long count) {
                // There is nothing to come.
            }

            @Override
            public void cancel() {
                // It is over already.
            }
        });
        subscriber.onError(new IllegalStateException(reason));
    }

    /** Everything up to this index may be read. The loop's. */
    public void moreIsReadable(long index) {
        if (index > readableThrough) {
            readableThrough = index;
            open.forEach(CommitSubscription::moreIsReadable);
        }
    }

    /** Whether anybody waits for commands that were applied. Any thread. */
    public boolean isFollowed() {
        return !open.isEmpty();
    }

    /** Any thread. */
    long readableThrough() {
        return readableThrough;
    }

    /** Reads on from an index, soon, and tells the subscription. Any thread. */
    void read(CommitSubscription subscription, long from) {
        loop.execute(() -> {
            try {
                subscription.arrived(read(from));
            } catch (RuntimeException unreadable) {
                // The loop itself does not depend on what is read for others.
                subscription.end(new IllegalStateException(
                        "the log cannot be read from index " + from + ": " + unreadable.getMessage(), unreadable));
            }
        });
    }

    void remove(CommitSubscription subscription) {
        open.remove(subscription);
    }

    /** Ends all subscriptions, and refuses new ones. Any thread. */
    void close(String reason) {
        synchronized (this) {
            closed = reason;
        }
        String words = reason + "; subscribe again, starting after the last index received";
        open.forEach(subscription -> subscription.end(new IllegalStateException(words)));
    }

    private synchronized @Nullable String add(CommitSubscription subscription) {
        if (closed != null) {
            return closed;
        }
        if (open.size() >= MAX_SUBSCRIPTIONS) {
            return MAX_SUBSCRIPTIONS + " subscriptions to commands are open already; cancel one of them first";
        }
        open.add(subscription);
        return null;
    }

    private Piece read(long from) {
        long compacted = compactedIndex.getAsLong();
        long through = readableThrough;
        List<LogEntry> entries =
                from <= compacted || from > through ? List.of() : storage.read(from, through, PIECE_BYTES);
        return new Piece(compacted, entries);
    }

    /**
     * What the loop has read.
     *
     * @param compactedIndex up to where there are no entries any more
     * @param entries from the index that was asked for, none if they are not there any more
     */
    record Piece(long compactedIndex, List<LogEntry> entries) {}
}
