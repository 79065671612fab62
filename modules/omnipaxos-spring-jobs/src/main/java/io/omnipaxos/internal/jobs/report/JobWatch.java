package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.engine.Assessment;
import io.omnipaxos.internal.jobs.engine.Assessment.Delay;
import io.omnipaxos.internal.jobs.engine.JobInput;
import io.omnipaxos.internal.jobs.engine.JobMachine;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Reports the delays of this node's jobs that outlast a failover, a start or a busy moment. Logs each cause once per episode. Used
 * by the ticking thread only, which holds no job's lock when it calls a scheduler or looks at other jobs.
 */
final class JobWatch {

    private static final Logger LOGGER = LoggerFactory.getLogger(JobWatch.class);

    private static final long INTERVAL_MILLIS = 1000;

    /** A cause that has lasted less belongs to a transition, such as the moment between an election and the first claim. */
    private static final long STABLE_MILLIS = 5000;

    /** How often the details of a reported delay are renewed. */
    private static final long REFRESH_MILLIS = 60_000;

    /** A backlog of thousands of keys takes several seconds to check, so that checking does not slow it down. */
    private static final int CHECKS_PER_TICK = 50;

    /** The jobs that may have a delay. Others cost nothing. */
    private final Map<Job, Suspect> suspects = new LinkedHashMap<>();

    private final Map<Job, Episode> episodes = new HashMap<>();
    private final Map<Job, JobProblem> reported = new ConcurrentHashMap<>();
    private final NodeDirectory directory;
    private final OverdueKeys keys = new OverdueKeys();
    private long roundBegan = Schedule.LONG_AGO;
    private Iterator<Job> round = Collections.emptyIterator();
    private Supplier<String> blockers = () -> "";

    private static final class Suspect {

        final long since;
        boolean checked;
        boolean behind = true;

        Suspect(long since) {
            this.since = since;
        }
    }

    /** The time from a job's first delay until it is on time again. */
    private static final class Episode {

        final Set<Reason> logged = EnumSet.noneOf(Reason.class);
        Delay delay;
        long timeSeenAt;
        long reasonSeenAt;
        long reportedAt = Schedule.LONG_AGO;

        Episode(Delay delay, long timeSeenAt, long now) {
            this.delay = delay;
            this.timeSeenAt = timeSeenAt;
            this.reasonSeenAt = now;
        }

        /** Counts from this node's own observation, because a node that replays its log sees old times, one after another. */
        boolean confirms(Delay next, long now) {
            timeSeenAt = next.since() == delay.since() ? Math.min(timeSeenAt, now) : now;
            if (next.cause() != delay.cause()) {
                reasonSeenAt = now;
                reportedAt = Schedule.LONG_AGO;
            }
            delay = next;
            return Math.abs(now - reasonSeenAt) >= STABLE_MILLIS
                    && (!logged.isEmpty()
                            || now - timeSeenAt >= tolerance(next.cause()).toMillis());
        }
    }

    JobWatch(NodeDirectory directory) {
        this.directory = directory;
    }

    /** The confirmed delay of a job. May be called on any thread. */
    @Nullable
    JobProblem reported(Job job) {
        return reported.get(job);
    }

    /** The leader knows its own state. Other causes are normal during a failover, a drain or a rolling update. */
    static Duration tolerance(Assessment.Cause cause) {
        return switch (cause) {
            case SCHEDULER_BUSY, ASYNC_QUEUED, WRITE_FAILED, ABANDONED_RUNS, WAITING_FOR_NODE -> Duration.ofSeconds(10);
            case NOT_DECLARED -> Duration.ofMinutes(2);
            default -> Duration.ofMinutes(1);
        };
    }

    /** @param behindSince see {@link JobMachine#behindSince} */
    void follow(Job job, long behindSince) {
        if (behindSince != Schedule.NEVER) {
            suspects.computeIfAbsent(job, first -> new Suspect(behindSince)).behind = true;
        } else if (episodes.containsKey(job)) {
            suspects.computeIfAbsent(job, first -> new Suspect(behindSince)).behind = false;
        } else {
            suspects.remove(job);
        }
    }

    void forget(Job job) {
        suspects.remove(job);
        episodes.remove(job);
        reported.remove(job);
        keys.remove(job.name());
    }

    void check(long now) {
        if (!round.hasNext()) {
            if (Math.abs(now - roundBegan) < INTERVAL_MILLIS) {
                return;
            }
            List<Job> jobs = List.copyOf(suspects.keySet());
            roundBegan = now;
            round = jobs.iterator();
            blockers = SingletonSupplier.of(() -> SchedulerProbe.blockers(jobs));
        }
        for (int checks = 0; checks < CHECKS_PER_TICK && round.hasNext(); ) {
            Job job = round.next();
            Suspect suspect = suspects.get(job);
            if (suspect != null && (suspect.checked || Math.abs(now - suspect.since) >= JobMachine.PATIENCE_MILLIS)) {
                check(job, suspect, now);
                checks++;
            }
        }
        if (!round.hasNext()) {
            keys.log();
        }
    }

    private void check(Job job, Suspect suspect, long now) {
        try {
            check(
                    job,
                    suspect.checked ? now : Math.max(suspect.since, now - JobMachine.PATIENCE_MILLIS - INTERVAL_MILLIS),
                    now);
        } catch (Throwable failure) {
            LOGGER.error("Could not check the job {}", KeyText.printable(job.name()), failure);
        }
        suspect.checked = true;
        if (!suspect.behind && !episodes.containsKey(job)) {
            suspects.remove(job);
        }
    }

    private void check(Job job, long watchedSince, long now) {
        Delay delay = job.assess().delay();
        if (delay == null) {
            Episode ended = episodes.remove(job);
            reported.remove(job);
            if (job.policy().isKey()) {
                keys.remove(job.name());
            } else if (ended != null && !ended.logged.isEmpty()) {
                LOGGER.info("The job {} is no longer overdue", job.name());
            }
            return;
        }
        Episode episode =
                episodes.computeIfAbsent(job, first -> new Episode(delay, Math.max(watchedSince, delay.since()), now));
        if (episode.confirms(delay, now) && Math.abs(now - episode.reportedAt) >= REFRESH_MILLIS) {
            episode.reportedAt = now;
            report(job, episode, now);
        }
    }

    private void report(Job job, Episode episode, long now) {
        Delay delay = episode.delay;
        Reason reason = Problems.reason(delay.cause());
        boolean isKey = job.policy().isKey();
        if (reason == Reason.SCHEDULER_BUSY && !isKey && job.isRejected(delay.timer())) {
            reason = Reason.SCHEDULER_REJECTS;
        } else if (delay.cancelled()) {
            job.submit(new JobInput.Removed(delay.timer()));
            return;
        }
        String detail = switch (reason) {
            case SCHEDULER_BUSY -> blockers.get();
            case NOT_DECLARED, NOT_STARTED -> "The leader is node " + directory.label(delay.leader());
            default -> "";
        };
        String node = Problems.runningNode(job.assess().runs()).orElseGet(() -> directory.label(delay.leader()));
        JobProblem problem = Problems.of(reason, Problems.Kind.of(job), node, delay.since(), now, detail);
        reported.put(job, problem);
        if (reason == Reason.WAITING_FOR_NODE) {
            // The leader has logged this wait.
            return;
        }
        boolean isNews = episode.logged.add(reason);
        if (isKey) {
            keys.add(job.name(), problem);
        } else if (isNews) {
            LOGGER.warn(
                    "The job {} is overdue since {} ({}): {}", job.name(), problem.since(), reason, problem.message());
        }
    }
}
