package io.omnipaxos.internal.jdbc.fencing;

class H2FencedTransactionTests extends FencedTransactionContract {

    @Override
    String url() {
        return "jdbc:h2:mem:fenced-transactions;LOCK_TIMEOUT=20000";
    }

    @Override
    long waitingRaises() {
        return outside.queryForObject(
                "select count(*) from information_schema.sessions where blocker_id is not null", Long.class);
    }
}
