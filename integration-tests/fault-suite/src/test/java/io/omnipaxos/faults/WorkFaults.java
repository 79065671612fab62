package io.omnipaxos.faults;

import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.application.Jobs;
import io.omnipaxos.faults.application.Variant;
import io.omnipaxos.faults.application.Work;
import io.omnipaxos.faults.check.WorkRules;
import io.omnipaxos.faults.cluster.ManagedDatabase;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** Times each fault so that it strikes the application's work in mid-run, and waits until that work has recovered. */
final class WorkFaults {

    private WorkFaults() {}

    /** Lets the work run without a fault until fenced and unfenced results can be compared. */
    static void awaitControl(Run run) {
        awaitNextTime(run);
        // Ends at the bound too, because a rule then names the jobs.
        untilTheBound(() -> run.awaitHistory("fenced and unfenced work have run undisturbed", WorkRules::isComparable));
        run.recorder().record(Kind.WORK_CALM, "work", 0);
        // The listeners of the reported work finish.
        run.proceed(1);
    }

    /** Waits until each job has finished a later time. The earlier times then count in the table and the rules. */
    static void awaitNextTime(Run run) {
        awaitWork(run, due(run));
    }

    static void inject(Run run, Fault fault, Job.Selection work) throws IOException, SQLException {
        if (work == Job.Selection.COMPARISON) {
            awaitPunctuality(run, work);
        }
        boolean computes = work == Job.Selection.COMPARISON && fault != Fault.SHORT_DEPLOYMENT;
        long time = computes ? awaitComputations(run) : awaitRun(run, work);
        // The other jobs begin too, and write their first items.
        run.proceed(0.07);
        run.recorder().record(Kind.WORK_STRUCK, fault.name(), time);
        fault.inject(run);
        Event due = due(run);
        if (openTransactionsEnd(run)) {
            awaitWork(run, due);
        }
    }

    /** Waits until no job is behind its schedule, so that the backlog of one fault does not count for the next. */
    private static void awaitPunctuality(Run run, Job.Selection work) {
        untilTheBound(() -> run.awaitHistory("all jobs are on time", history -> {
            long time = Work.currentTime();
            return history.of(Kind.WORK_RETURNED)
                            .filter(event -> event.value() == time)
                            .map(Event::job)
                            .distinct()
                            .count()
                    == work.jobs().size();
        }));
    }

    private static long awaitRun(Run run, Job.Selection work) {
        // A busy machine skips times of the slowest job first.
        Job target = switch (work) {
            case ALL -> Job.of(Variant.FENCED, Work.BATCH);
            case COMPARISON -> Job.of(Variant.FENCED, Work.LOOP);
            default -> Job.SHOP_BILL;
        };
        return awaitBegin(run, target, Work.currentTime() + Work.PERIOD, System.nanoTime());
    }

    /** Makes the computation of the next time long in all variants, and waits until one has begun. */
    private static long awaitComputations(Run run) throws IOException {
        while (true) {
            long since = System.nanoTime();
            long next = Work.currentTime() + Work.PERIOD;
            Files.createFile(Jobs.computationRequest(run.cluster().directory(), next));
            if (awaitBegin(run, Job.of(Variant.FENCED, Work.COMPUTES), next, since) == next) {
                return next;
            }
        }
    }

    /** Waits until a job begins a time or a later one, and returns that time. */
    private static long awaitBegin(Run run, Job job, long time, long since) {
        return run.awaitEvent(
                        "a run begins",
                        since,
                        event -> event.kind() == Kind.WORK_BEGIN
                                && event.subject().equals(job.name())
                                && event.value() >= time)
                .value();
    }

    static void executeSlowStatements(Run run) throws IOException {
        long since = System.nanoTime();
        List<Job> reports = Stream.of(Variant.FENCED, Variant.UNFENCED, Variant.SHEDLOCK)
                .map(variant -> Job.of(variant, Work.REPORT))
                .toList();
        for (Job report : reports) {
            Files.createFile(Jobs.slowStatementRequest(run.cluster().directory(), report));
        }
        for (Job report : reports) {
            run.awaitEvent(
                    report.name() + " begins its slow statement",
                    since,
                    event -> event.kind() == Kind.WORK_SLOW && event.job().equals(report.name()));
        }
    }

    private static Event due(Run run) {
        return run.recorder().record(Kind.WORK_DUE, "work", Work.currentTime() + Work.PERIOD);
    }

    private static void awaitWork(Run run, Event due) {
        run.awaitHistory(
                "all work resumes", history -> WorkRules.stalled(history, due).isEmpty());
    }

    /** Records the transactions that are open now, and still at the bound. */
    private static boolean openTransactionsEnd(Run run) {
        ManagedDatabase database = run.cluster().database();
        long start = System.nanoTime();
        List<String> open = new ArrayList<>(database.openTransactions());
        untilTheBound(() -> run.awaitHistory("the open transactions end", history -> {
            open.retainAll(database.openTransactions());
            return open.isEmpty();
        }));
        open.forEach(session -> run.recorder().record(Kind.SESSION_LEFT, session.replaceAll("\\s", "_"), 0, start));
        return open.isEmpty();
    }

    private static void untilTheBound(Runnable wait) {
        try {
            wait.run();
        } catch (ConditionTimeoutException reportedByRule) {
            // The caller records the state that it has reached.
        }
    }
}
