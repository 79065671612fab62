package io.omnipaxos.spring.state;

import io.omnipaxos.internal.service.map.MapObserver;
import io.omnipaxos.internal.service.map.RawChange;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells one listener. The state machine only puts changes down here; they are read and told by a thread that this
 * listener has for itself as long as there is something to tell.
 */
final class Watch<V> implements MapWatch, MapObserver {

    private static final Logger LOGGER = LoggerFactory.getLogger(Watch.class);

    private static final long MUCH_BYTES = 4 << 20;
    private static final long RETRY_MILLIS = 200;

    private final String map;
    private final @Nullable String key;
    private final MapValues<V> values;
    private final MapListener<V> listener;
    private final Executor threads;
    private final Consumer<Watch<V>> closed;

    private final PendingChanges pending = new PendingChanges(MUCH_BYTES);
    private @Nullable Present present;
    private boolean telling;
    private boolean over;

    private record Present(long index, SortedMap<String, byte[]> entries) {}

    /**
     * A watch that has not begun.
     *
     * @param key the only one to tell of, null for all
     * @param closed told when the watch is closed, perhaps more than once
     */
    Watch(
            String map,
            @Nullable String key,
            MapValues<V> values,
            MapListener<V> listener,
            Executor threads,
            Consumer<Watch<V>> closed) {
        this.map = map;
        this.key = key;
        this.values = values;
        this.listener = listener;
        this.threads = threads;
        this.closed = closed;
    }

    // called by the state machine, in log order

    @Override
    public String map() {
        return map;
    }

    @Override
    public boolean covers(String other) {
        return key == null || key.equals(other);
    }

    @Override
    public synchronized void begin(long index, SortedMap<String, byte[]> entries) {
        if (!over) {
            present = new Present(index, entries);
            tellSoon();
        }
    }

    @Override
    public synchronized void changed(RawChange change) {
        if (!over) {
            pending.add(change);
            tellSoon();
        }
    }

    private synchronized void tellSoon() {
        if (telling || over) {
            return;
        }
        telling = true;
        try {
            threads.execute(this::tellAll);
        } catch (RejectedExecutionException shutDown) {
            end();
        } catch (OutOfMemoryError noThread) {
            // Of the process, for a moment perhaps: the node goes on without.
            telling = false;
            tellLater();
        }
    }

    private void tellLater() {
        try {
            CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::tellSoon);
        } catch (OutOfMemoryError noThread) {
            // The next change tries it again.
        }
    }

    // on a thread for this listener

    private void tellAll() {
        Runnable next = next();
        while (next != null) {
            try {
                next.run();
            } catch (Throwable failure) {
                // Kotlin throws checked exceptions without a word.
                LOGGER.error("A listener of map '{}' failed; it is still notified of the next change", map, failure);
            }
            next = next();
        }
    }

    private synchronized @Nullable Runnable next() {
        Present first = present;
        if (first != null) {
            present = null;
            return () -> tell(first);
        }
        RawChange change = pending.poll();
        if (change != null) {
            return () -> tell(change);
        }
        telling = false;
        return null;
    }

    private void tell(Present first) {
        MapEntries<V> entries = values.decode(first.index(), first.entries());
        listener.present(entries);
        entries.undecodable().values().forEach(failure -> listener.undecodable(failure, first.index()));
    }

    private void tell(RawChange change) {
        MapValues.Read<V> newValue = values.read(change.key(), change.newValue());
        if (newValue.undecodable() != null) {
            listener.undecodable(newValue.undecodable(), change.index());
            return;
        }
        MapValues.Read<V> oldValue = values.read(change.key(), change.oldValue());
        listener.changed(new MapChange<>(
                change.key(), oldValue.value(), newValue.value(), change.index(), oldValue.undecodable()));
    }

    @Override
    public void close() {
        end();
        closed.accept(this);
    }

    /** Tells nothing more. */
    @Override
    public synchronized void end() {
        over = true;
        present = null;
        pending.clear();
    }
}
