package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import org.springframework.transaction.annotation.Transactional;

/** Runs the code of a test under annotations that say nothing about fencing. */
class BareWork {

    @LeaderOnly
    public void leader(Runnable body) {
        body.run();
    }

    @LeaderOnly
    @Transactional
    public void leaderInTransaction(Runnable body) {
        body.run();
    }

    @Exclusive(key = "'key'")
    public void locked(Runnable body) {
        body.run();
    }

    @Exclusive(key = "'key'")
    @Transactional
    public void lockedInTransaction(Runnable body) {
        body.run();
    }
}
