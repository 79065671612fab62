package io.omnipaxos.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class PostgresFencedTransactionTests extends ServerTransactionContract {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    @ParameterizedTest
    @CsvSource({"0, 10s", "1h, 10s", "5s, 5s"})
    void idleTimeoutIsOnlyLoweredAndOnlyForTheCommit(String own, String forCommit) {
        String show = "show idle_in_transaction_session_timeout";
        afterVerification.set(
                () -> assertThat(jdbc.queryForObject(show, String.class)).isEqualTo(forCommit));

        work.fenced(() -> {
            assertThat(jdbc.queryForObject(show, String.class)).isEqualTo("0");
            jdbc.execute("set local idle_in_transaction_session_timeout = '" + own + "'");
        });
    }
}
