package io.omnipaxos.internal.node.apply;

import static io.omnipaxos.internal.node.apply.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.internal.service.map.MapCodec;
import io.omnipaxos.internal.service.map.MapCommand;
import io.omnipaxos.internal.service.map.MapOperation;
import io.omnipaxos.internal.service.map.MapService;
import io.omnipaxos.internal.service.map.MapStore;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedStateTest implements AppliedState.Results {

    private static final byte[] MAP_WRITE =
            MapCodec.encode(MapCommand.write("m", MapOperation.PUT, "k", null, bytes("v"), 10, 100));

    private final Journal application = new Journal(Services.APPLICATION, 1);
    private final MapStore maps = new MapStore();
    private final AppliedState state = state(application, new MapService(maps, true));
    private long index;

    @Test
    void firstLevelHasTheSnapshotAndChecksumOfASingleStateMachine() throws IOException {
        AppliedState single = state(new Journal(1, 1));

        apply(0, bytes("a"), state, single);

        assertThat(snapshot(state)).isEqualTo(snapshot(single)).startsWith(1).endsWith('a');
        assertThat(state.fingerprint(1, 7)).isEqualTo(new Fingerprint(1, 7, application.fingerprint()));
    }

    @Test
    void snapshotContinuesAtAMuchHigherIndex() throws IOException {
        AppliedState source = state(new Journal(1, 1), new MapService(new MapStore(), true));
        raise(2, source);
        apply(0, bytes("a".repeat(200_000)), source);
        apply(Command.address(MapService.ID, 0), MAP_WRITE, source);

        state.restore(new ByteArrayInputStream(snapshot(source)));
        index = 1L << 53;
        apply(Command.address(Services.APPLICATION, index), bytes("b"), state);

        assertThat(state.featureLevel()).isEqualTo(2);
        assertThat(maps.read("m", "k")).isPresent();
        assertThat(application.text()).hasSize(200_001);
        assertThat(application.lastToken()).isEqualTo(1L << 53);
    }

    @Test
    void mapsKeepTheirDataWhenAStateMachineIsAdded() throws IOException {
        AppliedState mapsOnly = state(null, new MapService(new MapStore(), true));
        apply(0, MAP_WRITE, mapsOnly, state);
        byte[] replayed = snapshot(state);

        state.restore(new ByteArrayInputStream(snapshot(mapsOnly)));

        assertThat(snapshot(state)).isEqualTo(replayed);
        assertThat(maps.read("m", "k")).isPresent();
        assertThat(application.text()).isEmpty();
    }

    @Test
    void applicationCommandInTheMapFormatNeedsAnAddress() {
        assertThat(state.services().needsAddress(Services.APPLICATION, MAP_WRITE))
                .isTrue();
        assertThat(state.services().needsAddress(Services.APPLICATION, Arrays.copyOf(MAP_WRITE, 20)))
                .isFalse();
    }

    @Test
    void checksumsCoverBuiltInServices() {
        raise(2, state);
        Fingerprint before = state.fingerprint(9, 7);

        apply(Command.address(MapService.ID, 0), MAP_WRITE, state);

        assertThat(state.fingerprint(9, 7).agreesWith(before)).isFalse();
    }

    @Test
    void refusesAnUnsupportedLevelInEntriesAndSnapshots() {
        AppliedState newer = state(null, new Journal(3, 3));

        assertThatIllegalStateException()
                .isThrownBy(() -> raise(3, newer, state))
                .withMessageContaining("supports only level 2");
        assertThatIllegalStateException()
                .isThrownBy(() -> state.restore(new ByteArrayInputStream(snapshot(newer))))
                .withMessageContaining("supports only level 2");
    }

    @Test
    void skipsWhatAStateMachineLeavesUnread() throws IOException {
        raise(2, state);
        apply(0, bytes("unread"), state);
        apply(Command.address(MapService.ID, 0), MAP_WRITE, state);
        MapStore restored = new MapStore();

        state(StateMachine.NONE, new MapService(restored, true)).restore(new ByteArrayInputStream(snapshot(state)));

        assertThat(restored.read("m", "k")).isPresent();
    }

    @Test
    void refusesEveryTruncationAndSurvivesCorruption() throws IOException {
        raise(2, state);
        apply(0, bytes("a"), state);
        apply(Command.address(MapService.ID, 0), MAP_WRITE, state);
        byte[] whole = snapshot(state);

        for (int position = 0; position < whole.length; position++) {
            InputStream truncated = new ByteArrayInputStream(whole, 0, position);
            assertThatIOException().isThrownBy(() -> state.restore(truncated));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] corrupt = whole.clone();
                corrupt[position] ^= (byte) (1 << bit);
                try {
                    state.restore(new ByteArrayInputStream(corrupt));
                } catch (IOException | IllegalStateException refused) {
                    // Other changes are found by the snapshot's checksum.
                }
            }
        }
    }

    private static AppliedState state(StateMachine application, Service... services) {
        return new AppliedState(new Services(application, List.of(services), null));
    }

    private void raise(int level, AppliedState... states) {
        apply(Command.address(Services.FEATURE_LEVEL, 0), Services.raiseCommand(level), states);
    }

    private void apply(long token, byte[] payload, AppliedState... states) {
        Command command = new Command(new ProposalId(1, 1, ++index), index, token, payload);
        for (AppliedState each : states) {
            each.apply(index, command, this);
        }
    }

    private static byte[] snapshot(AppliedState state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.snapshot().writeTo(bytes);
        return bytes.toByteArray();
    }

    @Override
    public void committed(Command command, long at, byte[] result) {}

    @Override
    public void stale(Command command, long newestToken) {
        throw new AssertionError("stale: " + command);
    }
}
