package io.omnipaxos.faults.shop;

import io.omnipaxos.faults.outbox.Damage;
import io.omnipaxos.faults.shop.ShopJob.Guard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What one fault did to the jobs and the bystanders.
 *
 * @param measured the time from before the fault began until after it was removed
 * @param takeovers the time from the fault until another process wrote an item, for the jobs in which one did
 * @param losses what ended on the nodes that the fault did not strike
 */
public record Outcome(
        Incident incident,
        Duration measured,
        Map<ShopJob, Damage> damage,
        Map<ShopJob, Duration> takeovers,
        List<Loss> losses) {

    /** @param after the time since the fault began */
    public record Loss(String source, Activity activity, Duration after) {

        @Override
        public String toString() {
            return "%s lost its %s after %d ms".formatted(source, activity, after.toMillis());
        }
    }

    /** The absence of the leader that a fenced run must survive: a session, less a margin for its renewal. */
    private static final Duration FENCED_TOLERANCE = Duration.ofMillis(2_500);

    /** The same for an unfenced run: five seconds of silence, less the interval of its reports. */
    private static final Duration UNFENCED_TOLERANCE = Duration.ofSeconds(4);

    /** The absence that no name survives: the leader's grant, the election and then a session, with a margin. */
    private static final Duration END_OF_BOUNDARY = Duration.ofSeconds(9);

    /** The stall of both followers that the leader must survive: ten election timeouts, less a margin. */
    private static final Duration STALL_TOLERANCE = Duration.ofSeconds(4);

    public List<String> violations() {
        List<String> violations = new ArrayList<>();
        if (!isLongStall()) {
            losses.forEach(loss -> violations.add("the bystander " + loss));
        }
        for (ShopJob job : ShopJob.ALL) {
            Damage found = damage.get(job);
            if (job.isFenced() && (found.duplicated() > 0 || found.lost() % incident.items() != 0)) {
                violations.add(job + " committed twice or in part: " + found);
            } else if (isWorseThanNamed(job) && !isAtBoundary(job) && !isLongStall()) {
                violations.add(job + " did worse than with a name: " + found);
            } else if (mustSurvive(job) && !found.equals(Damage.NONE)) {
                violations.add(job + " should have survived: " + found);
            }
        }
        return violations;
    }

    /** Returns the library's jobs that did worse than in the same fault of another run. */
    public List<ShopJob> worseThan(Outcome control) {
        return ShopJob.ALL.stream()
                .filter(job -> job.guard() != Guard.SHEDLOCK && isWorse(damage.get(job), control.damage.get(job)))
                .toList();
    }

    boolean isWorseThanNamed(ShopJob job) {
        return job.guard() == Guard.UNNAMED
                && isWorse(damage.get(job), damage.get(new ShopJob(job.work(), Guard.NAMED)));
    }

    /** Compares the kinds of damage, because the amounts depend on the item that each run had reached. */
    private static boolean isWorse(Damage own, Damage other) {
        return (own.lost() > 0 && other.lost() == 0) || (own.duplicated() > 0 && other.duplicated() == 0);
    }

    /** Returns whether the leader may have lost its quorum to the followers' disks. */
    private boolean isLongStall() {
        return incident.type() == Incident.Type.FOLLOWER_STALL && measured.compareTo(STALL_TOLERANCE) >= 0;
    }

    private boolean mustSurvive(ShopJob job) {
        return job.guard() != Guard.SHEDLOCK
                && switch (incident.type()) {
                    case PAUSE, CUT_OFF -> measured.compareTo(tolerance(job)) < 0;
                    case FOLLOWER_STALL -> !isLongStall();
                    case FOLLOWER_PAUSE, OUTAGE, EMPTY_DISK, FAILBACK -> true;
                    case KILL, BURST -> false;
                };
    }

    /** The leader was absent for at least the planned length, and at most the measured one. */
    private boolean isAtBoundary(ShopJob job) {
        return (incident.type() == Incident.Type.PAUSE || incident.type() == Incident.Type.CUT_OFF)
                && !mustSurvive(job)
                && incident.length().compareTo(END_OF_BOUNDARY) < 0;
    }

    private static Duration tolerance(ShopJob job) {
        return job.isFenced() ? FENCED_TOLERANCE : UNFENCED_TOLERANCE;
    }

    @Override
    public String toString() {
        List<String> harmed = ShopJob.ALL.stream()
                .filter(job -> !damage.get(job).equals(Damage.NONE))
                .map(job -> "%s %d/%d"
                        .formatted(job, damage.get(job).lost(), damage.get(job).duplicated()))
                .toList();
        return "measured %d ms, lost/twice of %d items: %s, bystanders: %s"
                .formatted(measured.toMillis(), incident.items(), harmed, losses);
    }
}
