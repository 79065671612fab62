package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.fixtures.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class PostgresRunOutcomeTests extends RunOutcomeContract {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }
}
