package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.keys.DynamicNames;
import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one {@link Job} and one name for each valid key in this node's latest list. A key that is no longer listed keeps both until
 * its run has ended. Thread-safe.
 *
 * <p>A list that is no longer {@linkplain KeyedDeclaration#isFresh fresh} may have keys whose record was removed. With such a list,
 * the node serves only the schedules that it has seen in their records before, and leaves the other keys to other nodes.
 */
@SuppressWarnings("EnumOrdinal")
final class KeyGroup {

    private static final int REVIEWS_WHILE_FRESH = 4;
    private static final long UNSTARTED_PER_THREAD = 2;
    private static final long SCAN_MILLIS = 1000;

    private final KeyedDeclaration declaration;
    private final JobEnvironment environment;
    private final DynamicNames names;
    private final JobTicker ticker;
    private final KeyedRecord parent;
    private final BiFunction<JobOptions, Leadership, Job> jobs;

    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private final AtomicLongArray counts = new AtomicLongArray(ScheduledJobs.Event.values().length);
    private volatile KeyList list = KeyList.NONE;

    /** Whether a key has seen a pause of the job, which can begin and end between two ticks. */
    private volatile boolean pauseSeen;

    /** Guards changes of the members. A long list takes a while, which a tick must not wait for. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Set<Member> draining = new HashSet<>();

    /** When this node's lists lost a key with a cron schedule, for as long as the key may keep its record. */
    private final Map<String, Long> removedAt = new HashMap<>();

    /** All keys ask after a gap, so they share one scan for each second. */
    private volatile LastStart lastStart = new LastStart(Schedule.LONG_AGO, Schedule.LONG_AGO);

    private record LastStart(long before, long time) {}

    private boolean paused;
    private long reviewedAt = Schedule.LONG_AGO;

    KeyGroup(
            KeyedDeclaration declaration,
            JobEnvironment environment,
            DynamicNames names,
            JobTicker ticker,
            KeyedRecord parent,
            BiFunction<JobOptions, Leadership, Job> jobs) {
        this.declaration = declaration;
        this.environment = environment;
        this.names = names;
        this.ticker = ticker;
        this.parent = parent;
        this.jobs = jobs;
    }

    void apply(KeyList next) {
        lock.lock();
        try {
            // A key that has lost its schedule must not count as freshly listed.
            members.forEach((key, member) -> {
                KeyList.Valid listed = next.valid().get(key);
                if (member.schedule instanceof CronSchedule && !next.contains(key)) {
                    removedAt.put(key, next.began());
                }
                if (listed == null || !member.follows(listed)) {
                    member.cancel();
                }
            });
            list = next;
            next.valid().forEach((key, listed) -> {
                Member member = members.computeIfAbsent(key, Member::new);
                if (!member.follows(listed)) {
                    Schedule schedule = KeySchedules.of(listed.source());
                    if (removedAt.remove(key) != null && schedule instanceof CronSchedule cron) {
                        cron.setReturnedAt(next.began());
                    }
                    member.follow(schedule);
                }
            });
            removedAt.values().removeIf(time -> next.began() - time > 2 * declaration.removalMillis());
        } finally {
            lock.unlock();
        }
    }

    void tick(long now) {
        if (paused != parent.isPaused() || (!paused && pauseSeen)) {
            paused = parent.isPaused();
            pauseSeen = false;
            members.values().forEach(member -> ticker.wake(member.job));
        }
        if (!lock.tryLock()) {
            return;
        }
        try {
            if (Math.abs(now - reviewedAt) >= declaration.freshMillis() / REVIEWS_WHILE_FRESH) {
                reviewedAt = now;
                members.values().forEach(Member::review);
            }
            draining.removeIf(Member::removeIfDrained);
        } finally {
            lock.unlock();
        }
    }

    KeyList list() {
        return list;
    }

    /** The keys that have a job, including those that drain. */
    Set<String> keys() {
        return members.keySet();
    }

    @Nullable
    Job job(String key) {
        Member member = members.get(key);
        return member == null ? null : member.job;
    }

    boolean isHeldHere(String key) {
        Member member = members.get(key);
        return member != null && member.leadership.isLeader();
    }

    /** Includes the keys that were removed. */
    long count(ScheduledJobs.Event event) {
        return counts.get(event.ordinal());
    }

    /** One key on this node. */
    private final class Member implements JobScope {

        final String key;
        final Leadership leadership;
        final Job job;

        /** Stands for Spring's timer, which a key does not have. */
        private @Nullable Future<?> timer;

        /** Null while the key drains. */
        private volatile @Nullable Schedule schedule;

        /** Whether the record had the schedule while the list was fresh. */
        private volatile boolean confirmed;

        Member(String key) {
            String name = KeyNames.jobName(declaration.name(), key);
            KeyedJobOptions options = declaration.options();
            this.key = key;
            this.leadership = names.declare(KeyNames.leadership(name));
            this.job = jobs.apply(
                    new JobOptions(
                            name,
                            KeyNames.leadership(name),
                            options.isCatchUp(),
                            options.isRerunInterrupted(),
                            declaration.timeout(),
                            options.isWaitForUnfinished(),
                            this),
                    leadership);
            ticker.add(job);
        }

        boolean follows(KeyList.Valid listed) {
            Schedule own = schedule;
            return own != null && own.key().equals(listed.schedule());
        }

        void follow(Schedule listed) {
            Schedule own = declaration.recordsTimes() ? listed : new RequestOnlySchedule(listed.key());
            Future<?> handle = new FutureTask<>(() -> null);
            confirmed = false;
            schedule = own;
            job.add(declaration.work().task(key, own, leadership)).scheduledAs(handle);
            timer = handle;
            draining.remove(this);
            ticker.wake(job);
        }

        void cancel() {
            if (timer != null) {
                timer.cancel(false);
                timer = null;
                schedule = null;
                draining.add(this);
                ticker.wake(job);
            }
        }

        void review() {
            if (!mayServe(environment.records().record(job.name()))) {
                cancel();
            }
        }

        boolean removeIfDrained() {
            if (!job.isDrained()) {
                ticker.wake(job);
                return false;
            }
            ticker.remove(job);
            names.undeclare(KeyNames.leadership(job.name()));
            environment.events().forget(job.name());
            members.remove(key);
            return true;
        }

        @Override
        public boolean mayServe(JobRecord record) {
            Schedule own = schedule;
            if (own == null) {
                return false;
            }
            boolean recorded = own.isRecorded()
                    ? record.schedule(own.key()) != null
                    : record.turn().token() != 0
                            && record.schedules().stream()
                                    .allMatch(other -> other.key().isEmpty());
            if (declaration.isFresh(list, declaration.clock().millis())) {
                confirmed = recorded;
                return true;
            }
            return confirmed && recorded;
        }

        /** The record can be removed while the adoption is on its way, or may have been removed while this node was cut off. */
        @Override
        public Declared declare(Declared declared, JobRecord record, long now) {
            ScheduleRecord known = record.schedule(declared.key());
            long cursor = declared.cursor();
            if (known != null) {
                cursor = known.cursor();
            } else if (record.turn().token() == 0 && schedule instanceof CronSchedule) {
                cursor = Math.max(cursor, now - declaration.freshMillis());
            } else if (schedule instanceof CronSchedule) {
                // A node with another list may have accounted for times of this schedule, and dropped it.
                cursor = record.passedTimes().stream()
                        .mapToLong(PassedTimes::last)
                        .filter(last -> last <= now)
                        .reduce(cursor, Math::max);
            }
            return new Declared(declared.key(), declared.cron(), cursor, false);
        }

        @Override
        public JobRecord view(JobRecord stored) {
            JobRecord ofJob = environment.records().record(declaration.name());
            if (ofJob.paused()) {
                pauseSeen = true;
            }
            return KeyedRecord.view(stored, ofJob);
        }

        /** Without a rerun, a crash loses such a run although it has not begun. */
        @Override
        public int maxUnstarted() {
            long most = StartQueue.MAX_SUBMITTED;
            return (int)
                    (declaration.options().isRerunInterrupted()
                            ? most
                            : Math.min(
                                    most,
                                    UNSTARTED_PER_THREAD * declaration.work().concurrency()));
        }

        @Override
        public long pausedUntil() {
            return parent.pausedUntil();
        }

        @Override
        public long lastStartBefore(long time) {
            LastStart known = lastStart;
            if (Math.abs(time - known.before()) >= SCAN_MILLIS) {
                known = new LastStart(
                        time,
                        KeyReport.recordsOf(declaration.name(), environment).values().stream()
                                .flatMap(record -> record.runs().stream())
                                .mapToLong(run -> run.claim().startedAt())
                                .filter(start -> start < time)
                                .reduce(Schedule.LONG_AGO, Math::max));
                lastStart = known;
            }
            return known.time();
        }

        /** A leader of release 0.3.0, which level 2 allows, does not know that a key expires with its job. */
        @Override
        public boolean expires() {
            return !environment.adoptsAllJobs();
        }

        @Override
        public void count(ScheduledJobs.Event event, long count) {
            counts.addAndGet(event.ordinal(), count);
        }

        @Override
        public Logger log() {
            return declaration.log();
        }

        @Override
        public boolean isKey() {
            return true;
        }
    }
}
