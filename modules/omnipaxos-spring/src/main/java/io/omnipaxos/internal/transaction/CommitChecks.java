package io.omnipaxos.internal.transaction;

import io.omnipaxos.lock.FencedLock;
import java.util.List;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** What a module that knows the database checks when the calling thread's transaction commits. Loaded from {@code spring.factories}. */
public interface CommitChecks {

    List<CommitChecks> ALL =
            SpringFactoriesLoader.loadFactories(CommitChecks.class, CommitChecks.class.getClassLoader());

    /** Returns whether the innermost transaction is fenced with the lock. */
    boolean verifiesAtCommit(FencedLock lock);

    /** See {@link CurrentTransaction#failSilentRollback}. */
    void failSilentRollback(String work);
}
