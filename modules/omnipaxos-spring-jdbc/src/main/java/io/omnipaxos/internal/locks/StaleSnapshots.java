package io.omnipaxos.internal.locks;

import io.omnipaxos.internal.fencing.ThreadTransactions;
import io.omnipaxos.internal.transaction.PersistenceContexts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Warns, once per call site, of a lock that is requested with a snapshot or with entities that may be older than the lock. */
final class StaleSnapshots {

    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionalLocks.class);

    private static final boolean JDBC_PRESENT = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", StaleSnapshots.class.getClassLoader());

    private static final int MAX_CALL_SITES = 100;

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** By data source, because the driver may ask the server. */
    private final Map<Object, Boolean> repeatableByDefault =
            new ConcurrentReferenceHashMap<>(16, ConcurrentReferenceHashMap.ReferenceType.SOFT);

    void check(String key, boolean inTransaction) {
        if (reported.size() >= MAX_CALL_SITES) {
            return;
        }
        boolean hasSnapshot = inTransaction && isRepeatableRead();
        boolean hasEntities = PersistenceContexts.holdEntities();
        if (!hasSnapshot && !hasEntities) {
            return;
        }
        String caller = StackWalker.getInstance().walk(StaleSnapshots::callSite);
        if (hasEntities && reported.add("entities " + caller)) {
            LOGGER.warn(
                    "Lock '{}' is requested while the persistence context holds entities, at {}. JPA returns them again"
                            + " without the changes of the previous holder, which an update then overwrites, even in a"
                            + " fenced transaction. Set spring.jpa.open-in-view=false and acquire the lock before the"
                            + " transaction begins, or refresh the entities that you change under the lock",
                    key,
                    caller);
        }
        if (hasSnapshot && reported.add(caller)) {
            LOGGER.warn(
                    "Lock '{}' is requested inside a transaction with the isolation level repeatable read, at {}. If"
                            + " the transaction has read anything before, it does not see the changes of the previous"
                            + " holder and can overwrite them. Acquire the lock before the transaction begins, as"
                            + " @Exclusive on the outermost transactional method does, or use"
                            + " @Transactional(isolation = READ_COMMITTED)",
                    key,
                    caller);
        }
    }

    /** At the level serializable, the database itself prevents a lost update. */
    private boolean isRepeatableRead() {
        Integer declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        if (declared != null) {
            return declared == Connection.TRANSACTION_REPEATABLE_READ;
        }
        return JDBC_PRESENT && Jdbc.isAnyRepeatableRead(repeatableByDefault);
    }

    private static String callSite(Stream<StackWalker.StackFrame> frames) {
        return frames.filter(frame -> !isInfrastructure(frame.getClassName()))
                .findFirst()
                .map(frame -> frame.toStackTraceElement().toString())
                .orElse("an unknown place");
    }

    private static boolean isInfrastructure(String className) {
        return className.contains("$$")
                || className.equals(TransactionalLocks.class.getName())
                || className.equals(StaleSnapshots.class.getName())
                || Stream.of(
                                "io.omnipaxos.lock.",
                                "io.omnipaxos.spring.guard.",
                                "io.omnipaxos.spring.integration.",
                                "io.omnipaxos.spring.shedlock.",
                                "java.",
                                "jdk.",
                                "net.javacrumbs.shedlock.",
                                "org.springframework.")
                        .anyMatch(className::startsWith);
    }

    /** Loaded only with spring-jdbc. */
    private static final class Jdbc {

        static boolean isAnyRepeatableRead(Map<Object, Boolean> known) {
            boolean any = false;
            for (var resource :
                    TransactionSynchronizationManager.getResourceMap().entrySet()) {
                if (resource.getValue() instanceof ConnectionHolder holder && holder.getConnectionHandle() != null) {
                    Boolean repeatable = known.get(resource.getKey());
                    try {
                        if (repeatable == null && ThreadTransactions.isUnconnected(holder)) {
                            // It has read nothing, and the application may not have selected its database yet.
                            continue;
                        }
                        if (repeatable == null) {
                            repeatable = holder.getConnection().getTransactionIsolation()
                                    == Connection.TRANSACTION_REPEATABLE_READ;
                            known.put(resource.getKey(), repeatable);
                        }
                        any |= repeatable;
                    } catch (SQLException | RuntimeException unusable) {
                        LOGGER.debug("The isolation level of a transaction is unknown", unusable);
                    }
                }
            }
            return any;
        }
    }
}
