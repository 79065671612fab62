package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.AbortedTransactions;
import io.omnipaxos.internal.jdbc.SpringJdbc;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedTransaction;
import io.omnipaxos.internal.jdbc.fencing.transaction.ThreadTransactions;
import io.omnipaxos.internal.spring.transaction.CommitChecks;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.lock.FencedLock;
import java.util.List;

/** The checks of JDBC transactions. Loads without Spring JDBC, and then checks nothing. */
final class JdbcCommitChecks implements CommitChecks {

    @Override
    public boolean verifiesAtCommit(FencedLock lock) {
        List<FencedTransaction> open = ThreadTransactions.open();
        return !open.isEmpty() && open.getLast().verifiesAtCommit(lock);
    }

    @Override
    public void failSilentRollback(String work) {
        if (SpringJdbc.IS_PRESENT) {
            CurrentTransaction.beforeCommit(() -> ThreadTransactions.rollBackOnFailure(
                    () -> AbortedTransactions.check(work, ThreadTransactions::isUnconnected)));
        }
    }
}
