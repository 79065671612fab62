package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.concurrent.VirtualThreads;
import io.omnipaxos.internal.guard.FencedMethod;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInvocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once per method about a statement that no {@link StatementCancellation} ends. Thread-safe. */
final class AbandonedStatements {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private final Set<FencedMethod> reported = ConcurrentHashMap.newKeySet();

    void check(MethodInvocation invocation, Exception failure) {
        if (leavesStatement(failure) && reported.add(FencedMethod.of(invocation))) {
            LOGGER.warn(
                    "An interrupt has closed the database connection of {}, which runs on a virtual thread. Its statement or commit"
                            + " may still be running on the server, even under the next holder, and each further run can leave another session there."
                            + " Use fenced = true with @Transactional",
                    FencedMethod.of(invocation));
        }
    }

    /** Whether a failure shows that an interrupt has left a statement or a commit on the server, and nothing ends it. */
    private static boolean leavesStatement(Exception failure) {
        return VirtualThreads.isCurrent()
                && Thread.currentThread().isInterrupted()
                && Disruptions.isConnectionFailure(failure)
                && Grant.current().stream().noneMatch(Grant::hasTransactions)
                && ManagerListener.open().stream().noneMatch(FencedTransaction::cancelsInterruptedStatement);
    }
}
