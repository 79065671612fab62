package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.Unfenced;
import java.util.concurrent.CompletableFuture;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Runs the code of a test in each kind of method. */
class Work {

    @LeaderOnly(fenced = true)
    @Transactional
    public void fenced(Runnable body) {
        body.run();
    }

    @LeaderOnly
    @Unfenced
    @Transactional
    public void unfenced(Runnable body) {
        body.run();
    }

    @LeaderOnly(fenced = true)
    public void withoutTransaction(Runnable body) {
        body.run();
    }

    @LeaderOnly(fenced = true)
    @Transactional(readOnly = true)
    public void readOnly(Runnable body) {
        body.run();
    }

    @LeaderOnly(fenced = true)
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void requiresNew(Runnable body) {
        body.run();
    }

    @LeaderOnly(fenced = true)
    @Transactional(isolation = Isolation.REPEATABLE_READ)
    public void repeatableRead(Runnable body) {
        body.run();
    }

    @Exclusive(key = "#p0", fenced = true)
    @Transactional
    public void exclusive(String key, Runnable body) {
        body.run();
    }

    @Async
    @Transactional
    public CompletableFuture<Boolean> async(Runnable body) {
        body.run();
        return CompletableFuture.completedFuture(true);
    }
}
