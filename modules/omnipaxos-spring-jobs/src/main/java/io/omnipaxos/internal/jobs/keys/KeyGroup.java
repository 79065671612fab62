package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.engine.CronSchedule;
import io.omnipaxos.internal.jobs.engine.JobAdoption;
import io.omnipaxos.internal.jobs.engine.JobInput;
import io.omnipaxos.internal.jobs.engine.JobPolicy;
import io.omnipaxos.internal.jobs.engine.RequestOnlySchedule;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.engine.TimerSpec;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.jobs.runtime.JobCounter;
import io.omnipaxos.internal.jobs.runtime.JobEnvironment;
import io.omnipaxos.internal.jobs.runtime.JobScope;
import io.omnipaxos.internal.jobs.runtime.JobTask;
import io.omnipaxos.internal.jobs.runtime.JobTicker;
import io.omnipaxos.internal.jobs.runtime.TimerBinding;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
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
public final class KeyGroup {

    private static final int REVIEWS_WHILE_FRESH = 4;

    /** Runs wait for the thread meanwhile. */
    private static final int REVIEWS_PER_TICK = 1000;

    private static final long SCAN_MILLIS = 1000;
    private static final int KEYS_PER_SCAN_SECOND = 20_000;

    private final KeyedDeclaration declaration;
    private final JobEnvironment environment;
    private final DynamicNames names;
    private final JobTicker ticker;
    private final KeyedRecord parent;
    private final JobPolicy policy;

    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private final AtomicLongArray counts = new AtomicLongArray(JobCounter.values().length);
    private volatile KeyList list = KeyList.NONE;

    /** Whether a key has seen a pause of the job, which can begin and end between two ticks. */
    private volatile boolean pauseSeen;

    /** Guards changes of the members. A long list takes a while, which a tick must not wait for. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Set<Member> draining = new LinkedHashSet<>();

    /** When this node's lists lost a key with a cron schedule, for as long as the key may keep its record. */
    private final Map<String, Long> removedAt = new HashMap<>();

    /** All keys ask after a gap, so they share one scan for each second, or for several if it is long. */
    private volatile LastStart lastStart = new LastStart(Schedule.LONG_AGO, Schedule.LONG_AGO);

    /** When each node last claimed a run of any key. A node that has claimed none for a day is forgotten. */
    private final Map<Long, Long> lastClaims = new ConcurrentHashMap<>();

    private record LastStart(long time, long start) {}

    private Iterator<Member> unreviewed = Collections.emptyIterator();
    private boolean paused;
    private long reviewedAt = Schedule.LONG_AGO;

    public KeyGroup(
            KeyedDeclaration declaration,
            JobEnvironment environment,
            DynamicNames names,
            JobTicker ticker,
            KeyedRecord parent) {
        this.declaration = declaration;
        this.environment = environment;
        this.names = names;
        this.ticker = ticker;
        this.parent = parent;
        this.policy = declaration.policy(environment.gracePeriod());
    }

    void apply(KeyList next) {
        // The first candidate gets a new key, so a node on standby waits until another node has listed it.
        boolean yields = environment.directory().isOnStandby() && !parent.isHolder();
        lock.lock();
        try {
            // A key that has lost its schedule must not count as freshly listed.
            members.forEach((key, member) -> {
                KeyList.Valid listed = next.valid().get(key);
                if (member.schedule instanceof CronSchedule && !next.contains(key)) {
                    removedAt.put(key, next.began());
                }
                if (listed == null) {
                    member.cancel();
                } else if (member.schedule != null && !member.follows(listed)) {
                    member.replace(listed.spec());
                }
            });
            list = next;
            next.valid().forEach((key, listed) -> {
                if (yields && !names.hasCandidates(KeyNames.leadership(declaration.name(), key))) {
                    return;
                }
                Member member = members.computeIfAbsent(key, Member::new);
                if (!member.follows(listed)) {
                    TimerSpec spec = listed.spec();
                    if (removedAt.remove(key) != null && spec.schedule() instanceof CronSchedule cron) {
                        spec = KeySchedules.timer(cron.returnedAt(next.began()));
                    }
                    member.follow(spec);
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
            if (!unreviewed.hasNext()
                    && Math.abs(now - reviewedAt) >= declaration.freshMillis() / REVIEWS_WHILE_FRESH) {
                reviewedAt = now;
                unreviewed = members.values().iterator();
                lastClaims.values().removeIf(time -> now - time > JobAdoption.CONFIRM_MILLIS);
            }
            for (int left = REVIEWS_PER_TICK; left > 0 && unreviewed.hasNext(); left--) {
                unreviewed.next().review();
            }
            draining.removeIf(Member::removeIfDrained);
        } finally {
            lock.unlock();
        }
    }

    public KeyList list() {
        return list;
    }

    /** The keys that have a job, including those that drain. */
    public Set<String> keys() {
        return members.keySet();
    }

    public @Nullable Job job(String key) {
        Member member = members.get(key);
        return member == null ? null : member.job;
    }

    public boolean isHeldHere(String key) {
        Member member = members.get(key);
        return member != null && LeadershipView.of(member.leadership).admitsWork();
    }

    /** Includes the keys that were removed. */
    public long count(JobCounter counter) {
        return counts.get(counter.ordinal());
    }

    private long scanForStartBefore(long time) {
        return JobScope.lastStartBefore(
                KeyedRecord.ofKeys(declaration.name(), environment).keySet(), environment.records(), time);
    }

    /** One key on this node. */
    private final class Member implements JobScope {

        final String key;
        final Leadership leadership;
        final Job job;

        private @Nullable TimerBinding timer;

        /** Null while the key drains. */
        private volatile @Nullable Schedule schedule;

        /** Whether the record had the schedule while the list was fresh. */
        private volatile boolean confirmed;

        Member(String key) {
            // The record has the same name.
            String name = KeyNames.jobName(declaration.name(), key).intern();

            this.key = key;
            this.leadership = names.declare(KeyNames.leadership(name));
            this.job = new Job(name, policy, this, leadership, ticker, declaration.clock());
            ticker.add(job);
        }

        boolean follows(KeyList.Valid listed) {
            Schedule own = schedule;
            return own != null && own.key().equals(listed.schedule());
        }

        void follow(TimerSpec listed) {
            TimerSpec spec = declaration.recordsTimes()
                    ? listed
                    : KeySchedules.timer(
                            new RequestOnlySchedule(listed.schedule().key()));
            Schedule own = spec.schedule();

            confirmed = false;
            schedule = own;
            timer = job.add(new JobTask(
                    spec,
                    declaration.work().of(key, own, leadership),
                    declaration.work().launcher()));
            draining.remove(this);
        }

        /** A job with two timers cannot be dormant. That of another node's key drops the old one now, because all keys may change at once. */
        void replace(TimerSpec listed) {
            cancel();
            follow(listed);
            if (!LeadershipView.of(leadership).admitsWork()) {
                job.submit(new JobInput.Tick());
            }
        }

        void cancel() {
            if (timer != null) {
                schedule = null;
                timer.cancel();
                timer = null;
                draining.add(this);
            }
        }

        void review() {
            if (!mayServe(environment.records().outline(job.name()))) {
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

        @Override
        public JobRecord view(JobRecord stored) {
            JobRecord ofJob = environment.records().record(declaration.name());
            if (ofJob.paused()) {
                pauseSeen = true;
            }
            return KeyedRecord.view(stored, ofJob);
        }

        @Override
        public long pausedUntil() {
            return parent.pausedUntil();
        }

        @Override
        public long lastStartBefore(long time) {
            LastStart known = lastStart;
            if (Math.abs(time - known.time()) >= SCAN_MILLIS * (1 + members.size() / KEYS_PER_SCAN_SECOND)) {
                known = new LastStart(time, scanForStartBefore(time));
                lastStart = known;
            }
            return known.start();
        }

        @Override
        public void count(JobCounter counter, long count) {
            counts.addAndGet(counter.ordinal(), count);
        }

        @Override
        public Logger log() {
            return declaration.log();
        }

        @Override
        public String leadershipName() {
            return KeyNames.leadership(job.name());
        }

        @Override
        public void claimed(Claim claim) {
            lastClaims.put(claim.node(), claim.startedAt());
        }

        @Override
        public long lastKeyStart(long pid) {
            return lastClaims.getOrDefault(pid, Schedule.LONG_AGO);
        }
    }
}
