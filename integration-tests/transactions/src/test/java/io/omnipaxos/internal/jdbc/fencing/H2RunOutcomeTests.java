package io.omnipaxos.internal.jdbc.fencing;

class H2RunOutcomeTests extends RunOutcomeContract {

    @Override
    String url() {
        return "jdbc:h2:mem:run-outcome;LOCK_TIMEOUT=20000;DB_CLOSE_DELAY=-1";
    }
}
