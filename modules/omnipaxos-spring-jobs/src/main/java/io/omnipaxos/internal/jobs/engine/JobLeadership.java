package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.leadership.LeaseState;
import org.jspecify.annotations.Nullable;

/** A job's view of its leadership and the clock, as of the last {@link #observe}. */
final class JobLeadership {

    private static final long RETRY_MILLIS = 1000;

    private final Step step;
    private long now = Schedule.LONG_AGO;
    private long watchedUntil = Schedule.LONG_AGO;
    private View.Gap clockGap;
    private long gapEnd;
    private long admittingSince;
    private long token;
    private long pid;
    private boolean admitting;
    private boolean gapBegun;
    private boolean sawLeader;
    private boolean coldStart;
    private boolean awaitsFirstLeader;
    private long retiredToken;
    private boolean renewing;
    private long renewalAskedAt = Schedule.LONG_AGO;

    JobLeadership(Step step, DormantJob past) {
        this.step = step;
        clockGap = past.clockGap;
        gapEnd = past.gapEnd;
        admittingSince = past.admittingSince;
        token = past.token;
        pid = past.pid;
        admitting = past.admitting;
        gapBegun = past.gapBegun;
        sawLeader = past.sawLeader;
        coldStart = past.coldStart;
        awaitsFirstLeader = past.awaitsFirstLeader;
    }

    /** Returns false if a token is being retired. */
    boolean save(DormantJob past) {
        past.clockGap = clockGap;
        past.gapEnd = gapEnd;
        past.admittingSince = admittingSince;
        past.token = token;
        past.pid = pid;
        past.admitting = admitting;
        past.gapBegun = gapBegun;
        past.sawLeader = sawLeader;
        past.coldStart = coldStart;
        past.awaitsFirstLeader = awaitsFirstLeader;
        return !renewing && retiredToken == 0;
    }

    void observe() {
        View view = step.view();
        boolean paused = view.gap().number() != clockGap.number();
        boolean watched = admitting && !gapBegun;
        long admittedWith = admitting ? token : 0;
        clockGap = view.gap();
        now = view.now();
        watchedUntil = paused ? clockGap.start() : now;
        gapBegun = false;
        if (token != 0 && view.leaseState(token) != LeaseState.HELD) {
            token = 0;
            watched = false;
        }
        boolean leads = view.isLeader();
        boolean begins = leads && token == 0 && beginTenure(view.grant());
        admitting = leads && token != 0;
        if (admitting && token == retiredToken) {
            admitting = false;
            askForRenewal();
        } else if (retiredToken != 0 && hasEnded(retiredToken)) {
            retiredToken = 0;
        }
        // As in a drain, the times that pass are deferred.
        admitting = admitting && !view.isHeldBack(token);
        if (admitting && (token != admittedWith || paused)) {
            admittingSince = now;
        }
        // A lease that returns ends a gap, also if its token has been retired meanwhile.
        if (begins || (admitting && !watched)) {
            gapEnd = now;
        } else if (admitting && paused) {
            gapEnd = clockGap.end();
        }
        if (admitting) {
            awaitsFirstLeader = false;
        } else if (!leads
                && (coldStart || !sawLeader || awaitsFirstLeader)
                && view.leader() != null
                && !view.isLeader()) {
            sawLeader = true;
            coldStart = false;
            awaitsFirstLeader = false;
        }
    }

    /** Nothing has watched the job's times until the next observation. */
    void beginGap() {
        gapBegun = true;
    }

    private boolean beginTenure(View.@Nullable Grant grant) {
        if (grant == null) {
            return false;
        }
        token = grant.token();
        pid = grant.pid();
        coldStart |= !sawLeader;
        sawLeader = true;
        return true;
    }

    /** Starts nothing more under a token, and asks the leadership for a higher one until the token has ended. */
    void retire(long ending) {
        if (ending != retiredToken && (ending == token || token == 0)) {
            retiredToken = ending;
            renewalAskedAt = Schedule.LONG_AGO;
            if (ending == token) {
                admitting = false;
                askForRenewal();
            }
        }
    }

    /** As {@link #retire}, but first offers the leadership to another node. */
    void retireToOtherNode(long ending) {
        if (admits(ending)) {
            renewing = true;
            step.emit(new Effect.RenewToken(ending, true));
        }
        retire(ending);
    }

    private void askForRenewal() {
        if (!renewing && Math.abs(now - renewalAskedAt) >= RETRY_MILLIS) {
            renewalAskedAt = now;
            renewing = true;
            step.emit(new Effect.RenewToken(token, false));
        }
    }

    void renewed() {
        renewing = false;
    }

    long now() {
        return now;
    }

    /** See {@link Schedule.Situation#gapEnd}. */
    long gapEnd() {
        return gapEnd;
    }

    /** The end of the latest pause of the process or jump of the clock, whether or not this node leads. */
    long clockGapEnd() {
        return clockGap.end();
    }

    /** Until when the job would have been woken by a change: now, or the start of a pause since its previous step. */
    long watchedUntil() {
        return watchedUntil;
    }

    /** Since when this node has admitted work with its token, without a suspension or a pause. */
    long admittingSince() {
        return admittingSince;
    }

    /** Whether a token of this node is gone for good. One that is only suspended may return. */
    boolean hasEnded(long own) {
        return own != token && step.view().leaseState(own) == LeaseState.ENDED;
    }

    boolean isSuspended(long own) {
        return own != token && step.view().leaseState(own) == LeaseState.SUSPENDED;
    }

    /** The token whose lease this node holds, also during the drain; otherwise 0, also while it is suspended. */
    long token() {
        return token;
    }

    long pid() {
        return pid;
    }

    boolean isAdmitting() {
        return admitting;
    }

    boolean admits(long claimedToken) {
        return admitting && token == claimedToken;
    }

    boolean isDraining() {
        return token != 0 && !admitting;
    }

    /** Whether this node has not seen any leader of the job yet. */
    boolean awaitsFirstLeader() {
        return awaitsFirstLeader;
    }

    /** Whether this node has seen no other leader, and has not adopted the job yet. */
    boolean isColdStart() {
        return coldStart;
    }

    void adopted() {
        coldStart = false;
    }
}
