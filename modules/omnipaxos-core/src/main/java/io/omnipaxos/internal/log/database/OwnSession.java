package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.LeaseClock;
import io.omnipaxos.internal.log.database.LogTables.SessionRow;
import io.omnipaxos.lease.LeaseTerms;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The session of this process. Its lease covers every name that is assigned to it. */
final class OwnSession {

    private static final int RENEWALS_PER_LEASE = 4;

    private final LogTables tables;
    private final LeaseClock clock;
    private final LeaseTerms terms;
    private final LongSupplier ids;

    private long id;
    /** Begins where releases up to 0.10.0 begin it, which would otherwise scan their lock slots. */
    private long counter = 1L << 32;

    private long openedNanos;

    /** When the latest renewal was sent. Null if it failed, because it may then be visible without being durable. */
    private @Nullable ClockReading sentAt;

    private @Nullable ClockReading confirmedAt;

    OwnSession(LogTables tables, LeaseClock clock, LeaseTerms terms, LongSupplier ids) {
        this.tables = tables;
        this.clock = clock;
        this.terms = terms;
        this.ids = ids;
    }

    /** Returns the id, or 0 unless the session's row has been read. */
    long id() {
        return confirmedAt == null ? 0 : id;
    }

    /** A new session is renewed in every step at first, because other replicas wait for a renewal before they route to it. */
    boolean isDue() {
        long interval = terms.durationNanos() / RENEWALS_PER_LEASE;
        long now = clock.nanos();
        return confirmedAt == null || now - confirmedAt.nanos() >= interval || now - openedNanos < interval / 2;
    }

    /**
     * Renews the session, or opens one. An id is inserted only once, so an expired session cannot come back (rule 5).
     *
     * @param starving asks other writers to pause, by an odd counter
     */
    void renew(boolean starving) {
        ClockReading now = clock.now();
        sentAt = null;
        counter = (counter | 1) + (starving ? 2 : 1);
        if (id == 0) {
            id = ids.getAsLong();
            openedNanos = now.nanos();
            tables.insertSession(new SessionRow(id, counter, terms.durationNanos()));
        } else {
            tables.renewSession(id, counter);
        }
        sentAt = now;
    }

    /** The failure may be that of a deferred renewal. */
    void statementFailed() {
        sentAt = null;
    }

    /**
     * A renewal counts from when it was sent, and only once it has succeeded and has been read back (rule 4).
     *
     * @param mayResume whether a lease that has run out may begin again (rule 9)
     * @return whether that holds for the latest renewal
     */
    boolean observe(Map<Long, SessionRow> rows, boolean mayResume) {
        SessionRow row = rows.get(id);
        if (row == null) {
            abandon();
        } else if (row.counter() == counter && sentAt != null) {
            if (mayResume || confirmedAt == null || isValid()) {
                confirmedAt = sentAt;
            }
            return true;
        }
        return false;
    }

    @Nullable
    Lease lease(Ballot ballot) {
        return confirmedAt == null ? null : new Lease(ballot, ballot.n(), confirmedAt, terms.heldNanos());
    }

    boolean isValid() {
        Lease lease = lease(Ballot.NONE);
        return lease != null && lease.holdsAt(clock.now());
    }

    void abandon() {
        id = 0;
        confirmedAt = null;
    }

    void delete() {
        if (id != 0) {
            tables.deleteSession(id, counter);
        }
        abandon();
    }
}
