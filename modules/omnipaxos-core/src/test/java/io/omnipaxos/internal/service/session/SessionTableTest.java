package io.omnipaxos.internal.service.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("component")
class SessionTableTest {

    private final SessionTable table = newTable();
    private long index;

    private static SessionTable newTable() {
        return new SessionTable(new Object(), new SessionTable.Listener() {});
    }

    private void apply(byte[] payload, StateMachine... tables) {
        index++;
        for (StateMachine each : tables) {
            each.apply(index, new Command(new ProposalId(1, 1, index), index, 0, payload));
        }
    }

    private long open() {
        apply(new SessionCommand.Open(1, index, 1, 1, 0).toBytes(), table);
        return index;
    }

    private void lock(LockAction action, long session, long request, String key) {
        apply(new SessionCommand.UpdateLock(action, session, request, key, 0, 0).toBytes(), table);
    }

    private static byte[] bytes(StateMachine state) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        state.snapshot().writeTo(target);
        return target.toByteArray();
    }

    private SessionCommand randomCommand(Random random) {
        List<Long> open = List.copyOf(table.sessions().keySet());
        long session = open.isEmpty() ? 0 : open.get(random.nextInt(open.size()));
        String key = List.of("a", "A", "\ud800", "ключ").get(random.nextInt(4));
        long now = index + random.nextInt(10);
        NameTable.Assignment assignment = table.names().assignment(key);
        return switch (random.nextInt(20)) {
            case 0 -> new SessionCommand.Open(1, index, random.nextInt(3), 1, random.nextInt(50));
            case 1 -> new SessionCommand.Close(session, now);
            case 2 -> new SessionCommand.Sweep(now);
            case 8, 9 -> {
                LockEntry lock = table.locks().find(key);
                yield lock == null
                        ? new SessionCommand.RevokeLock(key, index, now, now)
                        : new SessionCommand.RevokeLock(
                                key, lock.token() - random.nextInt(2), lock.keepUntilMillis(), now);
            }
            case 3, 4, 5, 6, 7 ->
                new SessionCommand.UpdateNames(
                        session,
                        List.of(new SessionCommand.NameUpdate(
                                key,
                                Candidacy.values()[random.nextInt(4)],
                                assignment == null ? 0 : assignment.token() - random.nextInt(2),
                                random.nextInt(3),
                                random.nextBoolean())));
            default ->
                new SessionCommand.UpdateLock(
                        LockAction.values()[random.nextInt(5)],
                        session,
                        random.nextInt(3),
                        key,
                        now + random.nextInt(-20, 20),
                        now);
        };
    }

    @Test
    void restoredTableContinuesLikeTheOriginal() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            SessionTable copy = newTable();
            copy.restore(new ByteArrayInputStream(bytes(table)));
            table.setFeatureLevel(round < 50 ? 2 : 3);
            copy.setFeatureLevel(round < 50 ? 2 : 3);

            for (int step = 0; step < 30; step++) {
                SessionCommand command = randomCommand(random);
                assertThat(SessionCodec.decode(command.toBytes())).isEqualTo(command);
                apply(command.toBytes(), table, copy);
            }

            assertThat(bytes(copy)).isEqualTo(bytes(table));
            assertThat(copy.fingerprint()).isEqualTo(table.fingerprint());
            assertThat(copy.names().loads()).isEqualTo(table.names().loads());
        }
    }

    /** Logs of level 2 still exist. The digest is that of the states through which release 0.3.0 passes with these commands. */
    @Test
    void levelTwoKeepsItsRules() throws Exception {
        MessageDigest states = MessageDigest.getInstance("SHA-256");
        table.setFeatureLevel(2);
        Random random = new Random(3);

        for (int step = 0; step < 3000; step++) {
            apply(randomCommand(random).toBytes(), table);
            states.update(bytes(table));
            states.update(String.valueOf(table.fingerprint()).getBytes(StandardCharsets.US_ASCII));
        }

        assertThat(HexFormat.of().formatHex(states.digest(), 0, 16)).isEqualTo("1737257a4d259c0166410b4c3dbe00df");
    }

    @Test
    void corruptCommandsNeitherStopTheNodeNorOutlastTheirSessions() throws IOException {
        Random random = new Random(2);
        table.setFeatureLevel(3);
        for (int step = 0; step < 10_000; step++) {
            byte[] payload = randomCommand(random).toBytes();
            if (random.nextInt(3) == 0) {
                payload[random.nextInt(payload.length)] = (byte) random.nextInt();
                payload = Arrays.copyOf(payload, payload.length - random.nextInt(2));
            }
            apply(payload, table);
        }

        for (long session : table.sessions().keySet()) {
            apply(new SessionCommand.Close(session, 0).toBytes(), table);
        }
        apply(new SessionCommand.Sweep(Long.MAX_VALUE).toBytes(), table);

        assertThat(bytes(table)).hasSameSizeAs(bytes(newTable()));
    }

    @Test
    void pagesContainEachKeyWithThePrefixOnce() {
        long session = open();
        List<String> matching = List.of("b", "b/%", "b/1", "b\uffff", "b\uffff\uffff");
        Stream.concat(Stream.of("a", "B", "c"), matching.stream())
                .forEach(key -> lock(LockAction.TRY, session, index, key));

        assertThat(keys("b", "", 2)).isEqualTo(matching.subList(0, 2));
        assertThat(keys("b", "b", 1)).containsExactly("b/%");
        assertThat(keys("b", "b/%", 9)).isEqualTo(matching.subList(2, 5));
        assertThat(keys("b", "c", 9)).isEmpty();
        assertThat(keys("", "", 9)).hasSize(8);
    }

    private List<String> keys(String prefix, String after, int limit) {
        return table.locks().page(prefix, after, limit).stream()
                .map(LockEntry::key)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void truncatedSnapshotIsRejectedAndChangesNothing(int level) throws IOException {
        table.setFeatureLevel(level);
        lock(LockAction.TRY, open(), 1, "key");
        byte[] whole = bytes(table);

        for (int length = 0; length < whole.length; length++) {
            InputStream part = new ByteArrayInputStream(whole, 0, length);
            assertThatThrownBy(() -> table.restore(part)).isInstanceOf(IOException.class);
        }

        assertThat(bytes(table)).isEqualTo(whole);
    }

    @Test
    void repeatedRequestKeepsItsPlaceAndIsGrantedOnce() {
        long session = open();
        for (long request : List.of(1L, 2L, 3L, 2L, 1L)) {
            lock(LockAction.WAIT, session, request, "key");
        }

        for (long request = 1; request <= 3; request++) {
            assertThat(table.locks().token("key", new LockTable.Request(session, request)))
                    .isPositive();
            lock(LockAction.RELEASE, session, request, "key");
        }

        assertThat(table.locks().size()).isZero();
    }

    @Test
    void lateReleaseDoesNotEndALaterTenure() {
        long session = open();
        apply(updateName(session, 0), table);
        byte[] release = updateName(session, table.names().assignment("name").token());
        apply(release, table);
        NameTable.Assignment next = table.names().assignment("name");

        apply(release, table);

        assertThat(table.names().assignment("name")).isEqualTo(next);
    }

    private static byte[] updateName(long session, long releasedToken) {
        return new SessionCommand.UpdateNames(
                        session,
                        List.of(new SessionCommand.NameUpdate("name", Candidacy.CANDIDATE, releasedToken, 0, false)))
                .toBytes();
    }
}
