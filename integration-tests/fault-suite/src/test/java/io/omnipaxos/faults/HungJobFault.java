package io.omnipaxos.faults;

import io.omnipaxos.faults.check.Hangs;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.workload.HungJobs;
import io.omnipaxos.faults.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Lets one run of each job with a timeout hang until its schedule has continued, and then lets it write. */
final class HungJobFault {

    private static final List<String> JOBS = Workload.HUNG_JOBS.subjects();

    private HungJobFault() {}

    static void inject(Run run) throws IOException {
        Path directory = run.cluster().directory();
        long since = System.nanoTime();
        for (String job : JOBS) {
            Files.createFile(HungJobs.armed(directory, job));
        }
        List<Event> hangs = await(run, Kind.HANG, since);
        run.awaitHistory(
                "the schedules continue", history -> hangs.stream().allMatch(hang -> Hangs.isReplaced(history, hang)));
        for (String job : JOBS) {
            Files.delete(HungJobs.hanging(directory, job));
        }
        await(run, Kind.HANG_END, since);
        // A later restore could remove the rows.
        hangs.forEach(hang -> run.cluster().recordRows(hang.subject(), hang.value(), run.recorder()));
    }

    private static List<Event> await(Run run, Kind kind, long since) {
        return JOBS.stream()
                .map(job -> run.awaitEvent(
                        job + " records " + kind,
                        since,
                        event -> event.kind() == kind && event.subject().equals(job)))
                .toList();
    }
}
