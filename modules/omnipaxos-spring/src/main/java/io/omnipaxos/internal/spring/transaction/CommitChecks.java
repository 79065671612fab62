package io.omnipaxos.internal.spring.transaction;

import io.omnipaxos.lock.FencedLock;
import java.util.Optional;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;

/** What the JDBC module checks when the calling thread's transaction commits. */
public interface CommitChecks {

    /** It is found by its name, because a shaded jar can lose an entry of {@code spring.factories}, and a safety check with it. */
    String IMPLEMENTATION = "io.omnipaxos.internal.jdbc.fencing.JdbcCommitChecks";

    /** Empty only without the JDBC module, which the starter always brings. */
    Optional<CommitChecks> PRESENT = load();

    /** Returns whether the innermost transaction is fenced with the lock. */
    boolean verifiesAtCommit(FencedLock lock);

    /** See {@link CurrentTransaction#failSilentRollback}. */
    void failSilentRollback(String work);

    private static Optional<CommitChecks> load() {
        ClassLoader loader = CommitChecks.class.getClassLoader();
        return Optional.of(IMPLEMENTATION)
                .filter(name -> ClassUtils.isPresent(name, loader))
                .map(name -> BeanUtils.instantiateClass(ClassUtils.resolveClassName(name, loader), CommitChecks.class));
    }
}
