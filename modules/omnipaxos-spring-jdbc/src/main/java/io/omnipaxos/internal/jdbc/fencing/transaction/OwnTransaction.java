package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.ConnectionHooks;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import io.omnipaxos.internal.jdbc.fencing.protocol.StoredTimes;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.outcome.RunFacts;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * The part that a writing transaction has in a run if it began around the run's method. It stores the scheduled time only together
 * with all of the work. Confined to the transaction's thread.
 */
public final class OwnTransaction {

    private static final Logger LOGGER = LoggerFactory.getLogger(OwnTransaction.class);

    private enum State {
        /** Other advice may skip the method. */
        NOT_ENTERED,
        WORKING,
        COMPLETE,
        /** The work is incomplete, and Spring's rules decide about the commit. The time is not stored. */
        KEPT,
        INCOMPLETE
    }

    final Grant grant;
    final JobRun run;

    private final StoredTimes.Lookup lookup;

    private State state = State.NOT_ENTERED;
    private boolean storesTime;
    private boolean decidesOutcome;
    private long marker;
    private @Nullable RollbackWatch watch;

    OwnTransaction(Grant grant, JobRun run, StoredTimes.Lookup lookup) {
        this.grant = grant;
        this.run = run;
        this.lookup = lookup;
    }

    /** Makes this the transaction that stores the run's time, and returns whether the method is called. */
    boolean claimTime() {
        boolean enters = lookup == StoredTimes.Lookup.FORGOTTEN
                ? run.entersForgottenTime()
                : run.entersMethod(lookup == StoredTimes.Lookup.STORED);
        storesTime = enters && run.isRecorded() && lookup != StoredTimes.Lookup.STORED;
        decidesOutcome = enters;
        if (!enters && lookup == StoredTimes.Lookup.STORED) {
            LOGGER.info(
                    "The job {} does nothing, because its transaction for {} has already committed",
                    run.jobName(),
                    Instant.ofEpochMilli(run.scheduledAt()));
        }
        return enters;
    }

    /**
     * After a deadlock, InnoDB and H2 roll the whole transaction back and silently begin another one. On H2, a row that this one has
     * inserted first shows that. H2 commits it if the method changes the isolation.
     */
    void watchForRollback(JdbcRows rows, ConnectionHooks hooks) throws SQLException {
        if (decidesOutcome && watch == null && rows.dialect() == SqlDialect.MYSQL) {
            watch = RollbackWatch.begin(rows, hooks);
        } else if (decidesOutcome && marker == 0 && rows.dialect() == SqlDialect.H2) {
            marker = ThreadLocalRandom.current().nextLong(Long.MIN_VALUE, StoredTimes.END_OF_MARKERS);
            rows.insertTime(grant.job(run), marker, grant.token, 0);
        }
    }

    public void methodEntered() {
        state = State.WORKING;
    }

    /**
     * Notes the end of the run's method.
     *
     * @param commitsFailure whether the application has said that the method's exception does not roll back
     */
    public void methodEnded(boolean commitsFailure) {
        RunFacts facts = run.progress().factsOfOwnTransaction();
        Outcome outcome = facts.outcome();
        if (outcome == Outcome.SUCCEEDED) {
            state = State.COMPLETE;
        } else if (run.isRepeatedAfter(outcome)) {
            state = State.INCOMPLETE;
        } else {
            state = !grant.isStrict || (outcome == Outcome.FAILED && commitsFailure) ? State.KEPT : State.INCOMPLETE;
        }
    }

    boolean isIncomplete() {
        return state == State.INCOMPLETE;
    }

    /**
     * The time is inserted last, because an earlier insert of a paused leader would block the rerun. Throws no
     * {@code TransactionException}, after which Spring would not roll back.
     */
    void beforeCommit(JdbcRows rows) throws SQLException {
        if (isIncomplete()) {
            throw new IllegalStateException(
                    "The transaction of " + run.jobName() + " was rolled back, because its method did not complete");
        }
        Resource job = grant.job(run);
        if ((watch != null && watch.wasRolledBack(rows, run.jobName()))
                || (marker != 0 && !rows.deleteTime(job, marker))) {
            throw new ConcurrencyFailureException("The transaction of " + run.jobName()
                    + " cannot commit, because the database has rolled back its first part, as after a deadlock."
                    + " Do not catch that exception, or use a transaction for each item");
        }
        if (storesTime && state == State.COMPLETE) {
            try (NetworkTimeout _ = rows.bound()) {
                insertTime(rows, job);
            }
        }
    }

    private void insertTime(JdbcRows rows, Resource job) throws SQLException {
        Savepoint before = run.sharesTime() ? rows.connection().setSavepoint() : null;
        try {
            rows.insertTime(job, run.scheduledAt(), grant.token, run.startedAt());
        } catch (SQLException failure) {
            if (before == null || !SqlErrors.isDuplicateKey(failure)) {
                throw failure;
            }
            rows.connection().rollback(before);
        }
    }

    /** If the commit was sent, its outcome is unknown. A rollback proves nothing then, because JPA skips it after a failed commit. */
    void ended(boolean committed, boolean commitWasSent) {
        if (!decidesOutcome) {
            return;
        }
        if (committed && state == State.COMPLETE) {
            run.progress().committed();
        } else if (!committed && commitWasSent && state == State.COMPLETE) {
            run.progress().disrupted(null);
        } else if (!committed) {
            run.progress().rolledBack();
        }
    }
}
