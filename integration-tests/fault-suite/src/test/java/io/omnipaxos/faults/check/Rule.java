package io.omnipaxos.faults.check;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rules that the history of a run must satisfy.
 *
 * <p>Each event has the times before and after its operation, and a rule fails only if those intervals prove a
 * violation. A new rule needs a history in {@code RuleTests}, {@code CommandRuleTests}, {@code JobRuleTests},
 * {@code KeyRuleTests} or {@code WorkRuleTests} that violates it.
 */
public enum Rule {
    /** A leadership, name, lock or moved job has at most one holder at any instant. */
    ONE_HOLDER(history -> grants(history).flatMap(Grants::overlaps)),

    /** A later holder has a higher token, and no two processes have the same one. */
    RISING_TOKENS(history -> grants(history).flatMap(Grants::tokensOutOfOrder)),

    /** No value of a map entry is acknowledged twice, or after a higher one. */
    NO_LOST_WRITE(history -> subjects(history, Kind.WRITE).flatMap(Values::lostIncrements)),

    /** A read returns at least each value that was acknowledged or read before it began. */
    NO_STALE_READ(history -> subjects(history, Kind.WRITE, Kind.READ)
            .flatMap(events -> Values.regressions(events, Kind.READ, "was read with an outdated value"))),

    /** Each command whose append was acknowledged is applied at the end. */
    NO_LOST_COMMAND(Commands::losses),

    /** No command is applied whose append failed with {@code NO_LEADER} or {@code OVERLOADED}. */
    REFUSAL_IS_FINAL(Commands::appliedRefusals),

    /** No node applies a command twice. */
    COMMAND_APPLIED_ONCE(history ->
            history.of(Kind.APPLIED_AGAIN).map(repetition -> new Violation("a command was applied twice", repetition))),

    /** Up to any index, all nodes have applied the same commands in the same order. */
    SAME_COMMANDS(Commands::differences),

    /**
     * A compacted log takes less than three files of 64 MB, which are deleted whole: two of which the older snapshot still needs a
     * part, and the one that is written.
     */
    BOUNDED_DISK(history -> history.of(Kind.DISK)
            .filter(size -> size.value() >= 192L << 20)
            .map(size -> new Violation("a storage has reached 192 MB", size))),

    /** No job or key starts twice for one scheduled time or instant. */
    CRON_TIME_ONCE(history ->
            subjects(history, Kind.CRON).flatMap(starts -> Values.duplicates(starts, "started twice for one time"))),

    /** No job or key starts a later time with a lower token, whichever leadership has it. */
    JOB_TOKEN_NEVER_FALLS(history -> JobTimes.of(history).flatMap(JobTimes::fallingTokens)),

    /**
     * Each time since a job's first start has started, or is in its history as missed, skipped or an unsuccessful
     * run. A job that the last leader lacks must instead be overdue since its oldest open time. A key is checked
     * while all nodes agree on its schedule, and up to its last start if that schedule ends. An instant must run.
     */
    EVERY_TIME_ACCOUNTED(history -> Stream.concat(
            JobTimes.of(history).flatMap(JobTimes::unaccountedTimes),
            KeyTimes.of(history).flatMap(KeyTimes::unaccountedTimes))),

    /**
     * No time that the history lists as missed or skipped has started, and none has the reason {@code PAUSED}. Only
     * the job that the web node switches off, and keys that change their schedule or return, have {@code DISABLED}.
     */
    TRUE_JOB_HISTORY(history -> JobTimes.of(history).flatMap(JobTimes::falseReports)),

    /** While all nodes agree on a key's schedule, its starts fit it. */
    KEY_FOLLOWS_SCHEDULE(history -> KeyTimes.of(history).flatMap(KeyTimes::wrongTimes)),

    /** No node runs more keys of a job at once than its concurrency. */
    BOUNDED_CONCURRENCY(Keys::excessRuns),

    /**
     * Within 60 s after the last fault, each node runs at least half of its share of the keys that have started in
     * the last 12 s.
     */
    KEYS_SPREAD(Keys::unevenSpread),

    /**
     * Within 60 s after the last fault, no node has a name or record of a key that had left for longer than the
     * removal delay.
     */
    REMOVED_KEYS_VANISH(Keys::leftovers),

    /** No time of a transactional key has two rows, and each one that has committed or succeeded has one. */
    ONE_ROW_PER_KEY_TIME(Keys::rowMismatches),

    /** The work of an id does not run again after it has succeeded, and precedes each node that waits for it. */
    ONCE_NOT_REPEATED(OnceRuns::repetitions),

    /** The work of each declared id succeeds. */
    ONCE_SUCCEEDS(OnceRuns::omissions),

    /** While a run hangs, and within 60 s, a run with a higher token commits. */
    HUNG_JOB_CONTINUES(Hangs::blockedSchedules),

    /** The database has no row of a hung run. */
    LATE_WRITE_REFUSED(Hangs::lateWrites),

    /** Each counter commits each value at most once and in order. */
    NO_LOST_COUNT(history -> subjects(history, Kind.COUNT).flatMap(Values::lostIncrements)),

    /** No counter skips a value. */
    NO_DOUBLE_COUNT(history -> subjects(history, Kind.COUNT, Kind.COUNT_ATTEMPT).flatMap(Values::skippedCounts)),

    /**
     * The exclusive counter has exactly one row for each value up to its final total, including every acknowledged
     * one. An increment with an unknown outcome may have a row or not.
     */
    COUNTER_MATCHES(history -> FinalState.of(history).flatMap(FinalState::counterMismatches)),

    /**
     * The transactional job has no time twice. Between two samples of its record, the times without a row are exactly
     * as many as it reports as missed or skipped. A run that is reported as failed needs no row, unless all faults
     * were aimed.
     */
    ONE_ROW_PER_TIME(history -> FinalState.of(history).flatMap(FinalState::jobMismatches)),

    /**
     * A time that is reported as {@code SUCCEEDED} has all its rows and messages. An item that the job itself has
     * dropped is excused, unless fencing refused it or a fenced transaction lost its connection.
     */
    SUCCESS_HAS_ALL_EFFECTS(WorkRules::emptySuccesses),

    /** Fenced work commits no item twice, and a fenced job's own transaction commits all items or none. */
    FENCED_WORK_COMMITS_ONCE(WorkRules::repeatedOrPartialCommits),

    /**
     * Each time with incomplete work is reported. For a fenced job, it must be missed, skipped or interrupted, unless
     * the database was away or the job has a short timeout.
     */
    LOST_WORK_IS_REPORTED(WorkRules::unreportedLosses),

    /** Before the first fault, fenced and unfenced work have the same outcomes and rows. */
    FENCING_CHANGES_NO_RESULT(WorkRules::differences),

    /**
     * A database restart or failover that all nodes share changes no token of the leadership or a name, and no job
     * runs beside itself. Checked only in the comparison, because a lease can expire under the load of other work.
     */
    OUTAGE_MOVES_NOTHING(Outages::changes),

    /** A job with {@code waitForUnfinished} does not begin while an earlier call is within its timeout. */
    UNFINISHED_RUN_AWAITED(WorkRules::earlySuccessors),

    /**
     * A job with {@code waitForUnfinished} loses and repeats nothing in a deployment, a pause or a cut-off that it
     * survives within its timeout.
     */
    WAITING_WORK_IS_UNHARMED(WorkRules::harmToWaitingJobs),

    /** In the comparison, each time that a fenced job has begun is complete at the end. */
    FENCED_WORK_COMPLETES(WorkRules::fencedLosses),

    /** Each transaction that is open on the server after a fault ends within 60 s. */
    NO_SESSION_LEFT(history -> history.of(Kind.SESSION_LEFT)
            .map(session -> new Violation("a server session has kept its transaction", session))),

    /** Within 60 s after each fault, the application's work finishes a later time in each variant. */
    WORK_RESUMES(WorkRules::stalls),

    /** Every primary key is back after a restore. */
    KEYS_RESTORED(history -> history.of(Kind.KEY)
            .filter(key -> key.value() == 0)
            .map(key -> new Violation(key.subject() + " has no primary key after a restore", key))),

    /**
     * Within 60 s after each fault, every workload succeeds for each of its names, jobs and keys, except for the jobs
     * that a leader can lack, and every node writes and appends. The bound allows for a busy machine.
     *
     * <p>Progress is also required during a failover, PgBouncer, an exhausted pool, a tenant's schema and the longer
     * outages of one node. The transactional workloads and the hung jobs must make progress only while all nodes are
     * present, because an absent node can keep rows locked.
     */
    PROGRESS(Progress::stalls),

    /** In a finished run, each of those succeeds at least three times, and once per 10 s on average. */
    ENOUGH_WORK(Progress::shortfalls);

    private final Function<History, Stream<Violation>> check;

    Rule(Function<History, Stream<Violation>> check) {
        this.check = check;
    }

    public List<Violation> check(History history) {
        return check.apply(history).toList();
    }

    /** Tokens must also rise across a restore. */
    private static Stream<Grants> grants(History history) {
        return Restores.outside(history).bySubject(Kind.HOLD).stream().map(Grants::new);
    }

    /** Values are not compared across a restore, which resets them. */
    private static Stream<List<Event>> subjects(History history, Kind... kinds) {
        return Restores.between(history).flatMap(period -> period.bySubject(kinds).stream());
    }
}
