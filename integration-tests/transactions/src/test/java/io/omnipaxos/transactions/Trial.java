package io.omnipaxos.transactions;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.function.Executable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs the work of an application once with a fault, and judges what it has left behind. */
final class Trial {

    private static final List<Integer> OF_CALL = List.of(0, 1);
    private static final List<Integer> OF_SEPARATE_CALL = List.of(2, 3);
    private static final int OF_NEXT_ROLLBACK = 6;
    private static final int OF_NEXT_COMMIT = 8;

    private static final String OPTIONAL_STEPS =
            "(SessionNames|SessionTags|Aborts)\\.(?!timesOut).*|.*prepareCancellation.*";

    enum Violation {
        SUCCESS_WITHOUT_ALL_ROWS,
        FAILURE_WITH_ROWS,
        WRONG_DATABASE,
        BOUND_TO_THREAD,
        CONNECTION_NOT_RETURNED,
        NEXT_TRANSACTION_DAMAGED,
        /** The work fails although nothing has failed in that run. */
        UNUSABLE,
        FAILED_BY_OPTIONAL_STEP
    }

    private final Application application;
    private final boolean isControl;
    private final Fault fault;
    private final Work.Plain bean;
    private final long firstId;
    private final Set<Violation> violations = EnumSet.noneOf(Violation.class);
    private boolean succeeded;
    private boolean separateCallSucceeded;
    private Throwable failure;

    private Trial(Application application, boolean isControl, Fault fault) {
        this.application = application;
        this.isControl = isControl;
        this.fault = fault;
        this.bean = isControl ? application.control() : application.annotated();
        this.firstId = application.database.reserveIds();
    }

    /** @param isControl whether to call the bean without the library's annotations */
    static Trial run(Application application, boolean isControl, Fault fault) throws SQLException {
        Trial trial = new Trial(application, isControl, fault);
        trial.execute();
        trial.judge();
        return trial;
    }

    Set<Violation> violations() {
        return violations;
    }

    private void execute() {
        Work work = application.stack.work();
        bean.prepare(() -> insert(
                switch (work) {
                    case JOINS_CALLER, BARE_JOINS_CALLER -> OF_CALL.subList(0, 1);
                    case SUSPENDS_CALLER -> OF_SEPARATE_CALL;
                    default -> OF_CALL;
                }));
        if (work == Work.SINGLE_STATEMENT) {
            bean.prepare(this::insertWithOneStatement);
        }
        if (!isControl && work.isJob()) {
            succeeded = application.runJobWithin(call -> {
                observe(call::proceed);
                if (failure != null) {
                    throw failure;
                }
                return null;
            });
        } else if (bean instanceof Work.Runner) {
            application.callInTask(() -> observe(this::call));
        } else if (bean instanceof Work.ReturnsMono reactive) {
            reactive.within(() -> observe(this::call)).block();
        } else {
            application.call(() -> observe(this::call));
        }
    }

    private void call() {
        switch (application.stack.work()) {
            case JOINS_CALLER, BARE_JOINS_CALLER ->
                application.transactions.executeWithoutResult(status -> {
                    bean.book();
                    insert(OF_CALL.subList(1, 2));
                });
            case SUSPENDS_CALLER ->
                application.transactions.executeWithoutResult(status -> {
                    insert(OF_CALL.subList(0, 1));
                    bean.bookSeparately();
                    separateCallSucceeded = true;
                    insert(OF_CALL.subList(1, 2));
                });
            case BARE_FOLLOWS_CALLER ->
                application.transactions.executeWithoutResult(status ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                if (isControl) {
                                    bean.bookSeparately();
                                } else {
                                    bean.book();
                                }
                            }
                        }));
            case SINGLE_STATEMENT -> bean.bookWithoutTransaction();
            default -> bean.book();
        }
    }

    private void insertWithOneStatement() {
        JdbcTemplate jdbc = application.bean(JdbcTemplate.class);
        jdbc.queryForList("select id from booking where id = ?", firstId);
        if (writesWithLibrary()) {
            insert(OF_CALL.subList(0, 1));
        } else {
            jdbc.update("insert into booking values (?), (?)", firstId + OF_CALL.get(0), firstId + OF_CALL.get(1));
        }
    }

    private boolean writesWithLibrary() {
        Access access = application.stack.access();
        return application.stack.work() == Work.SINGLE_STATEMENT && (access == Access.MYBATIS || access == Access.JOOQ);
    }

    private void insert(List<Integer> ids) {
        Access.TENANT.set(Database.TENANT);
        ids.forEach(id -> application.client.insert().accept(firstId + id));
    }

    /** Runs on the thread of the work. */
    private void observe(Executable work) {
        selectTenantUnlessLate();
        fault.arm();
        try {
            work.execute();
            succeeded = true;
        } catch (Throwable thrown) {
            failure = thrown;
        } finally {
            Fault.disarm();
        }
        if (isBoundToThread()) {
            violations.add(Violation.BOUND_TO_THREAD);
        }
        try {
            nextTransaction(OF_NEXT_ROLLBACK);
            nextTransaction(OF_NEXT_COMMIT);
        } catch (RuntimeException damaged) {
            violations.add(Violation.NEXT_TRANSACTION_DAMAGED);
        }
    }

    private void selectTenantUnlessLate() {
        Access.TENANT.set(application.stack.selectsTenantLate() ? null : Database.TENANT);
    }

    private static boolean isBoundToThread() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.getResourceMap().isEmpty();
    }

    private void nextTransaction(int id) {
        selectTenantUnlessLate();
        application.transactions.executeWithoutResult(status -> {
            insert(List.of(id));
            if (id == OF_NEXT_ROLLBACK) {
                status.setRollbackOnly();
            }
        });
    }

    private void judge() throws SQLException {
        boolean routes = application.stack.access().routes();
        List<Integer> rows = application.database.committed(routes ? Database.TENANT : Database.DEFAULT, firstId);
        judgeCall(writesWithLibrary() ? OF_CALL.subList(0, 1) : OF_CALL, succeeded, rows);
        judgeCall(OF_SEPARATE_CALL, separateCallSucceeded, rows);
        require(
                !routes
                        || application
                                .database
                                .committed(Database.DEFAULT, firstId)
                                .isEmpty(),
                Violation.WRONG_DATABASE);
        require(rows.contains(OF_NEXT_COMMIT) && !rows.contains(OF_NEXT_ROLLBACK), Violation.NEXT_TRANSACTION_DAMAGED);
        require(application.hasReturnedAllConnections(), Violation.CONNECTION_NOT_RETURNED);
        require(succeeded || fault.failedCall() != null, Violation.UNUSABLE);
        boolean isOptional = fault.callers().stream().anyMatch(caller -> caller.matches(OPTIONAL_STEPS));
        require(succeeded || !isOptional || fault.kind != Fault.Kind.PASSING, Violation.FAILED_BY_OPTIONAL_STEP);
    }

    private void judgeCall(List<Integer> ids, boolean hasSucceeded, List<Integer> rows) {
        List<Integer> stored = new ArrayList<>(rows);
        stored.retainAll(ids);
        if (hasSucceeded) {
            require(stored.equals(ids), Violation.SUCCESS_WITHOUT_ALL_ROWS);
        } else {
            boolean isUncertain = hasCommitFailed() && stored.equals(ids);
            require(stored.isEmpty() || isUncertain, Violation.FAILURE_WITH_ROWS);
        }
    }

    /** A connection that is lost in the statement that verifies and commits also fails the manager's own commit. */
    private boolean hasCommitFailed() {
        return "Connection.commit".equals(fault.failedCall())
                || (fault.kind == Fault.Kind.LASTING && fault.callers().contains("JdbcRows.commitIf"));
    }

    private void require(boolean condition, Violation otherwise) {
        if (!condition) {
            violations.add(otherwise);
        }
    }

    @Override
    public String toString() {
        return violations + " with " + fault
                + (failure == null ? "" : ": " + NestedExceptionUtils.getMostSpecificCause(failure));
    }
}
