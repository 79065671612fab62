package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import java.util.List;

/**
 * The workloads of the nodes. Each is a bean; one that implements {@link Step} is called repeatedly on its own
 * thread. A workload makes progress when it records an event of its kind for each of its subjects.
 */
public enum Workload {
    LEADERSHIP(LeadershipSampler.class, Kind.HOLD, List.of(LeadershipSampler.SUBJECT)),
    NAMES(NameSampler.class, Kind.HOLD, NameSampler.NAMES),
    LOCKS(LockTaker.class, Kind.HOLD, List.of(LockTaker.KEY)),
    CRON_JOBS(CronJobs.class, Kind.CRON, List.of(CronJobs.OF_LEADER, CronJobs.OF_NAME)),
    MAP_WRITES(MapWriter.class, Kind.WRITE, MapWriter.KEYS),
    MAP_READS(MapReader.class, Kind.READ, MapWriter.KEYS),
    FENCED_COUNTER(FencedCounter.class, Kind.COUNT, List.of(FencedCounter.RESOURCE)),
    EXCLUSIVE_COUNTER(ExclusiveCounter.class, Kind.COUNT, List.of(Effects.COUNTER)),
    TRANSACTIONAL_JOB(JobSampler.class, Kind.JOB_COMMIT, List.of(Effects.JOB)),
    PARTIAL_JOBS(PartialJobs.class, Kind.CRON, List.of(PartialJobs.OF_NAME)),
    MOVED_JOBS(MovedJobs.class, Kind.HOLD, MovedJobs.JOBS),
    HUNG_JOBS(HungJobs.class, Kind.JOB_COMMIT, HungJobs.JOBS),
    KEYED_JOBS(KeyedWork.class, Kind.CRON, KeyCatalog.PROBES),
    APPENDS(Appends.class, Kind.ACKNOWLEDGED, List.of(Appends.SUBJECT));

    /** Workloads that a run has together. */
    public enum Group {
        BASIC(Kind.PROGRESS_DUE),
        /** In all runs of the current version. */
        JOBS(Kind.JOBS_DUE),
        /** In runs with aimed faults. */
        TRANSACTIONS(Kind.TRANSACTIONS_DUE),
        /** In runs with hung jobs. */
        TIMEOUTS(Kind.TIMEOUTS_DUE),
        /** In runs with keyed jobs and {@code @RunOnce}. */
        KEYS(Kind.KEYS_DUE),
        /** In runs with a state machine. */
        APPENDS(Kind.APPENDS_DUE);

        /** Lists the groups of a node. */
        public static final String PROPERTY = "node.workloads";

        private final Kind due;

        Group(Kind due) {
            this.due = due;
        }

        /** Returns the kind of the events that require its progress. */
        public Kind due() {
            return due;
        }

        /** Returns whether it uses the transaction manager of {@link Transactions}. */
        public boolean hasTransactions() {
            return isTransactional() || this == KEYS;
        }

        /** Returns whether its progress depends on transactions. */
        public boolean isTransactional() {
            return this == TRANSACTIONS || this == TIMEOUTS;
        }
    }

    /** One step of a workload. Exceptions are expected during faults, and are only logged. */
    public interface Step {

        /** The delay between two calls. */
        long INTERVAL_MILLIS = 150;

        void run() throws Exception;
    }

    private final Class<?> bean;
    private final Kind kind;
    private final List<String> subjects;

    Workload(Class<?> bean, Kind kind, List<String> subjects) {
        this.bean = bean;
        this.kind = kind;
        this.subjects = subjects;
    }

    public Group group() {
        return switch (this) {
            case PARTIAL_JOBS, MOVED_JOBS -> Group.JOBS;
            case EXCLUSIVE_COUNTER, TRANSACTIONAL_JOB -> Group.TRANSACTIONS;
            case HUNG_JOBS -> Group.TIMEOUTS;
            case KEYED_JOBS -> Group.KEYS;
            case APPENDS -> Group.APPENDS;
            default -> Group.BASIC;
        };
    }

    public Class<?> bean() {
        return bean;
    }

    public Kind kind() {
        return kind;
    }

    public List<String> subjects() {
        return subjects;
    }

    public boolean recorded(Event event, String subject) {
        return event.kind() == kind && event.subject().equals(subject);
    }

    public String label(String subject) {
        return this + "/" + subject;
    }
}
