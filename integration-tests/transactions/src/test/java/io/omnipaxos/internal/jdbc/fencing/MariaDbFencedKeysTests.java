package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.fixtures.MariaDbServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class MariaDbFencedKeysTests extends FencedKeysContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }
}
