package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.effect.SnapshotPart;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.storage.ForwardingStorage;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.ReplicationMessage.Decide;
import io.omnipaxos.message.ReplicationMessage.NotAccepted;
import io.omnipaxos.node.EmptyStorage;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.storage.StorageRules;
import io.omnipaxos.storage.memory.MemoryStorage;
import io.omnipaxos.transport.PeerConnection;
import io.omnipaxos.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The order in which effects happen, as it stands in {@link Effects}. */
class EffectRunnerTest {

    private static final Ballot BALLOT = new Ballot(1, 2, 0, 3);
    private static final Lease LEASE = new Lease(BALLOT, 7, new ClockReading(0, 0), 1);
    private static final Envelope NOW = new Envelope("test", 1, 1, 2, new Decide(BALLOT, 5));
    private static final Envelope LATER = new Envelope("test", 1, 1, 2, new NotAccepted(BALLOT));

    private static final WriteBatch ENTRIES = WriteBatch.entries(new LogWrite(6, List.of()));

    private static final Effects PROMISING = new Effects(
            LEASE,
            List.of(),
            WriteBatch.promise(BALLOT),
            List.of(NOW),
            List.of(LATER),
            4,
            List.of(new Notice.ReadIndex(1, 4)));

    private final List<String> happened = new ArrayList<>();
    private boolean diskFails;
    private long nanos = 100;
    private final EffectRunner runner = new EffectRunner(
            lease -> happened.add(lease == null ? "no lease" : "lease"),
            new Wire(),
            new Disk(),
            write -> happened.add("log from " + write.firstIndex()),
            through -> happened.add("apply through " + through),
            _ -> happened.add("told"),
            () -> nanos,
            took -> happened.add("synced in " + took));

    @Test
    void everythingHappensInItsOrder() {
        runToEnd(runner, PROMISING);

        assertThat(happened)
                .containsExactly(
                        "lease", "send Decide", "write", "synced in 5", "send NotAccepted", "apply through 4", "told");
    }

    @Test
    void aLostLeaseIsKnownBeforeAnythingIsSent() {
        runner.run(new Effects(null, List.of(), WriteBatch.EMPTY, List.of(NOW), List.of(LATER), 0, List.of()));

        assertThat(happened).startsWith("no lease", "send Decide");
    }

    @Test
    void aRevocationDoesNotWaitForAPromise() {
        List<Notice> notices = List.of(new Notice.Revoked(BALLOT, 7, "promised"));

        runToEnd(runner, new Effects(null, List.of(), WriteBatch.promise(BALLOT), List.of(), List.of(), 0, notices));

        assertThat(happened).containsExactly("no lease", "told", "write", "synced in 5", "apply through 0");
    }

    @Test
    void whatPersistsNothingWritesNothing() {
        runner.run(new Effects(null, List.of(), WriteBatch.EMPTY, List.of(), List.of(LATER), 0, List.of()));

        assertThat(runner.isWriting()).isFalse();
        assertThat(happened).doesNotContain("write").contains("send NotAccepted");
    }

    @Test
    void piecesOfASnapshotAreStoredBeforeWhatRestsOnThem() {
        SnapshotInfo snapshot = new SnapshotInfo(9, ClusterConfiguration.majority(1, List.of(1L)), 2, 0);
        List<SnapshotPart> parts =
                List.of(new SnapshotPart(snapshot, 0, new byte[1]), new SnapshotPart(snapshot, 1, new byte[1]));

        runToEnd(runner, new Effects(null, parts, WriteBatch.compacted(9), List.of(NOW), List.of(LATER), 9, List.of()));

        assertThat(happened)
                .containsExactly(
                        "no lease",
                        "send Decide",
                        "store piece from 0",
                        "store piece from 1",
                        "write",
                        "synced in 5",
                        "send NotAccepted",
                        "apply through 9");
    }

    @Test
    void afterAFailedWriteNothingIsPromisedAppliedOrTold() {
        diskFails = true;

        assertThatThrownBy(() -> runToEnd(runner, PROMISING)).isInstanceOf(StorageException.class);

        assertThat(happened).containsExactly("lease", "send Decide", "write");
    }

    @Test
    void aStorageThatRejectsALowerGrantKeepsItsOwn() {
        Storage strict = new ForwardingStorage(new MemoryStorage()) {
            @Override
            public void write(WriteBatch batch) {
                StorageRules.after(state(), batch);
                super.write(batch);
            }
        };
        EffectRunner writing = new EffectRunner(
                lease -> {},
                new Wire(),
                strict,
                write -> {},
                through -> {},
                _ -> happened.add("told"),
                () -> 0,
                took -> {});
        WriteBatch lowering = WriteBatch.promise(BALLOT).then(WriteBatch.largestGrant(5));

        for (WriteBatch batch : List.of(WriteBatch.largestGrant(60), lowering)) {
            runToEnd(writing, new Effects(null, List.of(), batch, List.of(), List.of(), 0, List.of()));
        }

        assertThat(strict.state().largestGrantNanos()).isEqualTo(60);
        assertThat(strict.state().promise()).isEqualTo(BALLOT);
        assertThatThrownBy(() -> strict.write(lowering)).hasMessageContaining("largest grant never goes back");
    }

    @Test
    void duringAWriteOfEntriesOnlyAcknowledgementsAndApplyingWait() {
        Effects first = new Effects(LEASE, List.of(), ENTRIES, List.of(), List.of(), 4, List.of());
        runner.run(first);
        happened.clear();

        runner.run(new Effects(
                LEASE,
                List.of(),
                WriteBatch.EMPTY,
                List.of(NOW),
                List.of(LATER),
                5,
                List.of(new Notice.ReadIndex(1, 4))));

        assertThat(runner.isPaused()).isFalse();
        assertThat(happened).containsExactly("lease", "send Decide", "told");
        happened.clear();
        runner.write(first);
        runner.written();
        assertThat(happened).containsExactly("write", "synced in 5", "send NotAccepted", "apply through 4");
    }

    @Test
    void aPromiseOrASecondWritePausesTheLoop() {
        runner.run(new Effects(null, List.of(), WriteBatch.promise(BALLOT), List.of(), List.of(), 0, List.of()));
        assertThat(runner.isPaused()).isTrue();
        runner.written();

        runner.run(new Effects(null, List.of(), ENTRIES, List.of(), List.of(), 0, List.of()));
        runner.run(new Effects(null, List.of(), WriteBatch.decided(5), List.of(), List.of(LATER), 0, List.of()));
        assertThat(runner.isPaused()).isTrue();
        runner.written();
        assertThat(happened).doesNotContain("send NotAccepted");
        runner.written();
        assertThat(happened).contains("send NotAccepted");
    }

    @Test
    void messagesThatWaitForAStalledWriteAreBounded() {
        runner.run(new Effects(null, List.of(), ENTRIES, List.of(), List.of(), 0, List.of()));
        for (int i = 0; i < 3 * EffectRunner.MAX_WAITING_MESSAGES; i++) {
            runner.run(new Effects(null, List.of(), WriteBatch.EMPTY, List.of(), List.of(LATER), 0, List.of()));
        }

        runner.written();

        assertThat(happened).filteredOn("send NotAccepted"::equals).hasSize(EffectRunner.MAX_WAITING_MESSAGES);
    }

    private static void runToEnd(EffectRunner runner, Effects effects) {
        runner.run(effects);
        runner.write(runner.nextWrite());
        runner.written();
    }

    private final class Wire implements Transport {
        @Override
        public void start(Receiver receiver) {}

        @Override
        public void send(List<Envelope> envelopes) {
            envelopes.forEach(envelope ->
                    happened.add("send " + envelope.message().getClass().getSimpleName()));
        }

        @Override
        public void members(ClusterConfiguration configuration) {}

        @Override
        public Map<Long, PeerConnection> connections() {
            return Map.of();
        }

        @Override
        public void close() {}
    }

    private final class Disk extends EmptyStorage {
        @Override
        public void write(WriteBatch batch) {
            happened.add("write");
            nanos += 5;
            if (diskFails) {
                throw new StorageException("the disk is gone");
            }
        }

        @Override
        public void write(SnapshotPart part) {
            happened.add("store piece from " + part.offset());
        }
    }
}
