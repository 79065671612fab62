package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.message.LearningMessage.SessionAges;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionTimersTest {

    private static final Session SESSION = session(5);

    private final SessionTimers timers = new SessionTimers(30, 20, Long.MAX_VALUE / 2);

    @ParameterizedTest
    @CsvSource({"20, 5, 1040", "10, 5, 1100", "40, 5, 1100", "20, 35, 1100"})
    void continuesOnlyTheTimersOfEarlierSessionsFromTheDirectPredecessor(long reporter, long id, long expiry) {
        assertThat(timers.expires(session(id), 1000)).isFalse();

        timers.inherit(new SessionAges(reporter, new TreeMap<>(Map.of(id, 70L))), 1010);

        assertThat(timers.expires(session(id), expiry - 1)).isFalse();
        assertThat(timers.expires(session(id), expiry)).isTrue();
    }

    @Test
    void lateReportDoesNotShortenARenewal() {
        timers.renewed(SESSION.id(), 1000);

        timers.inherit(new SessionAges(20, new TreeMap<>(Map.of(SESSION.id(), 500L))), 1010);

        assertThat(timers.expires(SESSION, 1099)).isFalse();
    }

    @Test
    void reportIncludesInheritedTimeAndEndsTheRenewals() {
        timers.inherit(new SessionAges(20, new TreeMap<>(Map.of(SESSION.id(), 70L))), 1000);
        assertThat(timers.refuses(SESSION.id())).isFalse();

        assertThat(timers.end(1010)).isEqualTo(new SessionAges(30, new TreeMap<>(Map.of(SESSION.id(), 80L))));
        assertThat(timers.refuses(SESSION.id())).isTrue();
    }

    private static Session session(long id) {
        return new Session(id, 1, 1, 1, 100);
    }
}
