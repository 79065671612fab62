package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.token.AdmittedWork;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A job's view of its leadership and the clock, as of the last {@link #observe}. Guarded by the job. */
final class JobLeadership {

    private static final long RETRY_MILLIS = 1000;

    private final Leadership leadership;
    private final PauseDetector clock;

    private long now = Schedule.LONG_AGO;
    private long watchedUntil = Schedule.LONG_AGO;
    private PauseDetector.Gap clockGap = PauseDetector.Gap.NONE;
    private long gapEnd = Schedule.LONG_AGO;
    private long admittingSince = Schedule.LONG_AGO;
    private long token;
    private long pid;
    private boolean admitting;
    private boolean gapBegun;
    private boolean sawLeader;
    private boolean coldStart;
    private @Nullable AdmittedWork tenure;
    private long retiredToken;
    private CompletableFuture<?> renewal = CompletableFuture.completedFuture(null);
    private long renewalAskedAt = Schedule.LONG_AGO;

    JobLeadership(Leadership leadership, PauseDetector clock) {
        this.leadership = leadership;
        this.clock = clock;
    }

    void observe() {
        PauseDetector.Reading reading = clock.read();
        boolean paused = reading.gap().number() != clockGap.number();
        boolean watched = admitting && !gapBegun;
        long admittedWith = admitting ? token : 0;
        clockGap = reading.gap();
        now = reading.now();
        watchedUntil = paused ? clockGap.start() : now;
        gapBegun = false;
        if (token != 0 && !leadership.holdsLease(token)) {
            token = 0;
            watched = false;
        }
        admitting = leadership.isLeader() && (token != 0 || beginTenure());
        if (admitting && token == retiredToken) {
            admitting = false;
            askForRenewal();
        }
        if (admitting && (token != admittedWith || paused)) {
            admittingSince = now;
        }
        if (admitting && !watched) {
            gapEnd = now;
        } else if (admitting && paused) {
            gapEnd = clockGap.end();
        }
        if (!admitting && (coldStart || !sawLeader) && leadership.leader().isPresent() && !leadership.isLeader()) {
            sawLeader = true;
            coldStart = false;
        }
    }

    /** A schedule is added, so no timer has watched its earlier times. */
    void beginGap() {
        gapBegun = true;
    }

    private boolean beginTenure() {
        Optional<Leader> self = leadership.leader();
        try (Admission admission = leadership.admit()) {
            if (self.isEmpty() || !self.equals(leadership.leader())) {
                return false;
            }
            token = admission.fencingToken();
            tenure = AdmittedWork.of(admission);
            pid = self.get().pid();
            coldStart |= !sawLeader;
            sawLeader = true;
            return true;
        } catch (NotLeaderException lost) {
            return false;
        }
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
            renewal = leadership.resign();
        }
        retire(ending);
    }

    private void askForRenewal() {
        if (renewal.isDone() && Math.abs(now - renewalAskedAt) >= RETRY_MILLIS) {
            renewalAskedAt = now;
            renewal = tenure == null ? leadership.resign() : tenure.renewal().renew(token);
        }
    }

    Duration drainTimeout() {
        return tenure == null ? Duration.ZERO : tenure.renewal().drainTimeout();
    }

    /** Whether ending the token now would disturb no running work. */
    boolean isIdle() {
        return tenure == null || tenure.isLeadershipIdle();
    }

    /** Returns null unless this node still leads with the observed token. */
    @Nullable
    Admission admit() {
        try {
            Admission admission = leadership.admit();
            if (admission.fencingToken() == token) {
                return admission;
            }
            admission.close();
            return null;
        } catch (NotLeaderException lost) {
            return null;
        }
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
        return own != token && leadership.leaseState(own) == LeaseState.ENDED;
    }

    boolean isSuspended(long own) {
        return own != token && leadership.leaseState(own) == LeaseState.SUSPENDED;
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

    /** Whether this node has seen no other leader, and has not adopted the job yet. */
    boolean isColdStart() {
        return coldStart;
    }

    void adopted() {
        coldStart = false;
    }
}
