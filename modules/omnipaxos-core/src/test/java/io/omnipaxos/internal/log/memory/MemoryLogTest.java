package io.omnipaxos.internal.log.memory;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.SessionLogContract;
import java.util.List;
import java.util.concurrent.Executors;

class MemoryLogTest extends SessionLogContract {

    private static final ClockReading NOW = new ClockReading(0, 0);

    private final Admissions admissions = new Admissions(() -> NOW, () -> Admissions.refusal(1, null));
    private MemoryLog log;

    @Override
    protected ServiceLog open(Services toRun) {
        log = new MemoryLog(
                () -> toRun,
                admissions::boundTokenOrNone,
                Executors.newSingleThreadExecutor(),
                Executors.newCachedThreadPool());
        log.startSessions(NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, List.of(1L))))
                .join();
        return log;
    }

    @Override
    protected Admission lead() {
        long token = log.beginLeadership().join();
        admissions.publish(new Lease(new Ballot(1, token, 0, 1), token, NOW, 1));
        return admissions.admit();
    }

    @Override
    protected ServiceLog reload() {
        log.restoreSnapshot().join();
        return log;
    }

    @Override
    protected void close() {
        log.close();
    }
}
