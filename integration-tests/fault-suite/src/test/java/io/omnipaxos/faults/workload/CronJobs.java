package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.scheduling.annotation.Scheduled;

/** Records the scheduled time of each run of two jobs. */
public class CronJobs {

    public static final String EVERY_SECOND = "* * * * * *";

    static final String OF_LEADER = "leader-job";
    static final String OF_NAME = "named-job";

    private final Recorder recorder;
    private final JobObserver observer;

    /** The observer is absent in a run with a recorded release. */
    CronJobs(Recorder recorder, ObjectProvider<JobObserver> observer) {
        this.recorder = recorder;
        this.observer = observer.getIfAvailable();
    }

    @LeaderOnly(job = OF_LEADER)
    @Scheduled(cron = EVERY_SECOND)
    public void onLeader() {
        recordRun();
    }

    @LeaderOnly(job = OF_NAME, name = "name-a")
    @Scheduled(cron = EVERY_SECOND)
    public void onHolderOfName() {
        recordRun();
    }

    private void recordRun() {
        if (observer != null) {
            observer.recordStart();
            return;
        }
        ScheduledRun run = ScheduledRun.current().orElseThrow();
        recorder.record(Kind.CRON, run.job(), run.scheduledTime().getEpochSecond());
    }
}
