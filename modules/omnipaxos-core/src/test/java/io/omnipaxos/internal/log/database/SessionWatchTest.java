package io.omnipaxos.internal.log.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.log.database.LogTables.SessionRow;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionWatchTest {

    private static final long SESSION = 7;

    private final SessionWatch watch = new SessionWatch(10, 50);

    private void pollWithoutRow(boolean confirmed) {
        watch.observe(Map.of(), 0, 0);
        watch.findEnded(Set.of(SESSION), confirmed);
    }

    private void pollWithCounter(long counter) {
        watch.observe(Map.of(SESSION, new SessionRow(SESSION, counter, 100)), 0, 0);
        watch.findEnded(Set.of(SESSION), true);
    }

    @Test
    void sessionEndsOnlyAfterALaterWriteConfirmsItsDeletion() {
        pollWithoutRow(true);
        pollWithoutRow(false);
        assertThat(watch.hasEnded(SESSION)).isFalse();
        assertThat(watch.hasUnconfirmedDeletions()).isTrue();

        pollWithoutRow(true);

        assertThat(watch.hasEnded(SESSION)).isTrue();
        assertThat(watch.hasUnconfirmedDeletions()).isFalse();
    }

    @Test
    void deletionThatTheNextPrimaryLacksEndsNoSession() {
        pollWithoutRow(false);

        pollWithCounter(2);

        assertThat(watch.hasEnded(SESSION)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void renewalAfterTheLastPollKeepsAnExpiredRow(long stored, boolean deleted) {
        MemoryTables tables = new MemoryTables();
        tables.insertSession(new SessionRow(SESSION, stored, 100));
        for (long now = 0; now <= 100; now += 10) {
            watch.observe(Map.of(SESSION, new SessionRow(SESSION, 2, 100)), now, now);
        }

        assertThat(watch.expire(tables)).isTrue();

        assertThat(tables.sessions.isEmpty()).isEqualTo(deleted);
    }

    @Test
    void onlyARisingCounterShowsThatASessionIsActive() {
        pollWithoutRow(false);
        pollWithCounter(4);
        assertThat(watch.of(SESSION).active()).isFalse();
        pollWithCounter(2);
        assertThat(watch.of(SESSION).active()).isFalse();

        pollWithCounter(4);

        assertThat(watch.of(SESSION).active()).isTrue();
    }
}
