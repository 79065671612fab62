package io.omnipaxos.spring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.omnipaxos.internal.spring.maps.MapLimits;
import io.omnipaxos.node.AppendException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A snapshot that is too large to be held next to the state that it replaces. */
class LargeRestoreTests {

    private static final int ENTRIES = 8;

    private final MapStateMachine machine = new MapStateMachine();
    private final ManualThreads threads = new ManualThreads();
    private final ReplicatedMaps maps = TestMaps.of(machine, threads);

    @Test
    void releasesTheOldStateBeforeTheNewOneIsComplete() throws IOException {
        machine.restore(new ByteArrayInputStream(snapshot("z", "1")));
        WeakReference<byte[]> old =
                new WeakReference<>(machine.store().read("large", "z0").orElseThrow());
        AtomicBoolean released = new AtomicBoolean();

        machine.restore(new SequenceInputStream(new ByteArrayInputStream(snapshot("a", "2")), new InputStream() {
            @Override
            public int read() {
                System.gc();
                released.set(old.get() == null);
                return -1;
            }
        }));

        assertThat(released).isTrue();
        assertThat(maps.get("large").keys()).hasSize(ENTRIES).allMatch(key -> key.startsWith("a"));
    }

    @Test
    void sharesUnchangedValuesOfAWatchedMap() throws IOException {
        machine.restore(new ByteArrayInputStream(snapshot("a", "1")));
        maps.get("large").watch(change -> {});
        byte[] old = machine.store().read("large", "a7").orElseThrow();

        machine.restore(new ByteArrayInputStream(snapshot("a", "2")));

        assertThat(machine.store().read("large", "a7").orElseThrow() == old).isTrue();
    }

    @Test
    void interruptedRestoreShowsNoPartialStateAndLosesNoChange() throws IOException {
        machine.restore(new ByteArrayInputStream(snapshot("z", "1")));
        List<String> changes = new ArrayList<>();
        maps.get("small").watch(change -> changes.add(change.oldValue() + ">" + change.newValue()));
        byte[] next = snapshot("a", "2");

        assertThatIOException().isThrownBy(() -> machine.restore(new ByteArrayInputStream(next, 0, next.length - 1)));
        assertThatExceptionOfType(AppendException.class)
                .isThrownBy(() -> maps.get("large").get("z0"))
                .withMessageContaining("restoring");
        maps.get("large").watch(change -> changes.add(change.key()));
        machine.restore(new ByteArrayInputStream(snapshot("a", "3")));
        threads.run();

        assertThat(changes).containsExactly("1>3");
    }

    private static byte[] snapshot(String keyPrefix, String smallValue) throws IOException {
        MapStateMachine source = new MapStateMachine();
        ReplicatedMaps written = TestMaps.on(new FakeLog(source), source, new MapLimits(100, 1 << 20, 100, 1 << 30));
        for (int i = 0; i < ENTRIES; i++) {
            written.get("large").put(keyPrefix + i, "x".repeat(1 << 20));
        }
        written.get("small").put("k", smallValue);
        return MapSnapshotTests.bytes(source);
    }
}
