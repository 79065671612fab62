package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.transport.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The one place that knows in which order effects happen. A lost lease is known before anything is sent that could make
 * another node leader; what a message promises is durable before it is sent; what is applied is durable before that.
 *
 * <p>The loop continues during a write of log entries. It pauses for a write of the promise, the largest grant or the
 * membership, on which every response depends, and if a second write is waiting. At most two writes are therefore pending.
 * It also pauses if it cannot check meanwhile that the storage still belongs to this process.
 * Used under the loop's lock, except for {@link #write}.
 */
final class EffectRunner {

    /** Beyond this, a message that waits for a write is dropped, and the protocol sends it again. */
    static final int MAX_WAITING_MESSAGES = 1024;

    private final Consumer<@Nullable Lease> leases;
    private final Transport transport;
    private final Storage storage;
    private final Consumer<LogWrite> logged;
    private final LongConsumer applier;
    private final Consumer<Notice> notices;
    private final LongSupplier nanoTime;
    private final LongConsumer synced;

    private final Deque<Pending> pending = new ArrayDeque<>();

    /** A write, and what happens once it is durable. */
    private record Pending(Effects effects, List<Envelope> messages, List<Notice> notices, long sinceNanos) {}

    /**
     * @param logged told of each change of the log, before it is written
     * @param synced told of the nanoseconds that each write took
     */
    EffectRunner(
            Consumer<@Nullable Lease> leases,
            Transport transport,
            Storage storage,
            Consumer<LogWrite> logged,
            LongConsumer applier,
            Consumer<Notice> notices,
            LongSupplier nanoTime,
            LongConsumer synced) {
        this.leases = leases;
        this.transport = transport;
        this.storage = storage;
        this.logged = logged;
        this.applier = applier;
        this.notices = notices;
        this.nanoTime = nanoTime;
        this.synced = synced;
    }

    /** Does what depends on no pending write, and queues the rest. */
    void run(Effects effects) {
        leases.accept(effects.lease());
        send(effects.sendNow());
        WriteBatch batch = effects.persist();
        boolean pauses = batch.changesPromises();
        // After a compaction, the index may refer to a snapshot that is not stored yet.
        if (!isWriting() && !pauses && batch.compactedIndex() == null) {
            applier.accept(effects.applyThrough());
        }
        if (batch.entries() != null) {
            logged.accept(batch.entries());
        }
        if (!batch.isEmpty() || !effects.snapshotParts().isEmpty()) {
            pending.add(new Pending(
                    effects,
                    new ArrayList<>(effects.sendAfterSync()),
                    pauses
                            ? effects.notices().stream()
                                    .filter(notice -> !isAboutLeadership(notice))
                                    .toList()
                            : List.of(),
                    nanoTime.getAsLong()));
        } else if (isWriting()) {
            List<Envelope> waiting = pending.getLast().messages();
            if (waiting.size() < MAX_WAITING_MESSAGES) {
                waiting.addAll(effects.sendAfterSync());
            }
        } else {
            send(effects.sendAfterSync());
        }
        effects.notices().forEach(notice -> {
            if (!pauses || isAboutLeadership(notice)) {
                notices.accept(notice);
            }
        });
    }

    /** These notices follow the lease, which takes effect before any write, so they never wait for one. */
    private static boolean isAboutLeadership(Notice notice) {
        return notice instanceof Notice.Granted
                || notice instanceof Notice.Ending
                || notice instanceof Notice.EndingRefused
                || notice instanceof Notice.Revoked
                || notice instanceof Notice.LeaderChanged;
    }

    /** Returns whether a write is pending. The storage must not be read then, because the loop would wait for the disk. */
    boolean isWriting() {
        return !pending.isEmpty();
    }

    /** Returns whether the replica must not be stepped until the pending writes are durable. */
    boolean isPaused() {
        return pending.size() > 1
                || (isWriting()
                        && (!storage.allowsCheckDuringWrite()
                                || pending.getFirst().effects().persist().changesPromises()));
    }

    /** Returns for how many nanoseconds the oldest pending write has waited, or 0. */
    long writingNanos() {
        return isWriting() ? nanoTime.getAsLong() - pending.getFirst().sinceNanos() : 0;
    }

    /** Returns the effects to pass to {@link #write} next, or null if nothing is pending. */
    @Nullable
    Effects nextWrite() {
        return isWriting() ? pending.getFirst().effects() : null;
    }

    /**
     * Writes and syncs. Called on the storage thread, without the loop's lock.
     *
     * @throws io.omnipaxos.storage.StorageException if the write failed; nothing that depends on it was done
     */
    void write(Effects effects) {
        effects.snapshotParts().forEach(storage::write);
        if (!effects.persist().isEmpty()) {
            long began = nanoTime.getAsLong();
            storage.write(withSupportedGrant(effects.persist()));
            synced.accept(nanoTime.getAsLong() - began);
        }
    }

    /** Does what waited for the oldest pending write, which is durable now. */
    void written() {
        Pending done = pending.removeFirst();
        send(done.messages());
        if (!isWriting()) {
            applier.accept(done.effects().applyThrough());
        }
        done.notices().forEach(notices);
    }

    private void send(List<Envelope> envelopes) {
        if (!envelopes.isEmpty()) {
            transport.send(envelopes);
        }
    }

    /** A storage that cannot lower the largest grant keeps its value, which only lengthens the restart wait. */
    private WriteBatch withSupportedGrant(WriteBatch batch) {
        Long grant = batch.largestGrantNanos();
        if (grant == null || storage.acceptsLowerGrant()) {
            return batch;
        }
        return batch.then(
                WriteBatch.largestGrant(Math.max(grant, storage.state().largestGrantNanos())));
    }
}
