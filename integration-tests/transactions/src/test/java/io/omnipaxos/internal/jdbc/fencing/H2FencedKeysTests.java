package io.omnipaxos.internal.jdbc.fencing;

class H2FencedKeysTests extends FencedKeysContract {

    @Override
    String url() {
        return "jdbc:h2:mem:fenced-keys;LOCK_TIMEOUT=20000;DB_CLOSE_DELAY=-1";
    }
}
