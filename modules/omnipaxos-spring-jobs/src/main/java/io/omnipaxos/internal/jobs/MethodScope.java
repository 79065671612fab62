package io.omnipaxos.internal.jobs;

import static io.omnipaxos.internal.jobs.runtime.JobLogger.LOGGER;

import io.omnipaxos.internal.jobs.runtime.JobScope;
import io.omnipaxos.internal.lifecycle.Preparations;
import io.omnipaxos.internal.tenure.work.WorkOwner;
import io.omnipaxos.service.job.JobService;
import java.util.function.BiPredicate;
import org.slf4j.Logger;

/** The scope of an annotated method. */
final class MethodScope implements JobScope {

    private final String leadershipName;
    private final JobService records;
    private volatile Runnable nameRequest = () -> {};

    private volatile BiPredicate<WorkOwner, Long> preparing = (leadership, token) -> false;

    MethodScope(String leadershipName, JobService records) {
        this.leadershipName = leadershipName;
        this.records = records;
    }

    void onNameNeeded(Runnable request) {
        nameRequest = request;
    }

    void setBean(Object bean, Preparations preparations) {
        preparing = (leadership, token) -> preparations.get(leadershipName).isPreparing(bean, leadership, token);
    }

    @Override
    public boolean isPreparing(WorkOwner leadership, long token) {
        return preparing.test(leadership, token);
    }

    @Override
    public void preferName() {
        nameRequest.run();
    }

    @Override
    public Logger log() {
        return LOGGER;
    }

    @Override
    public String leadershipName() {
        return leadershipName;
    }

    @Override
    public long lastStartBefore(long time) {
        return JobScope.lastStartBefore(records.records().keySet(), records, time);
    }
}
