package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.Map;
import org.springframework.core.env.Environment;

/** Records once per second which of the keys that still have a name or a record was removed first. */
public final class KeyRemains implements Workload.Step {

    private final ScheduledJobs jobs;
    private final DynamicNames names;
    private final Recorder recorder;
    private final KeyCatalog catalog;
    private long next;

    KeyRemains(ScheduledJobs jobs, Leaderships leaderships, Recorder recorder, Environment environment) {
        this.jobs = jobs;
        this.names = DynamicNames.of(leaderships);
        this.recorder = recorder;
        this.catalog = new KeyCatalog(environment.getRequiredProperty(KeyedWork.ORIGIN, Long.class));
    }

    @Override
    public void run() {
        long now = System.currentTimeMillis();
        if (now >= next) {
            next = now + 1_000;
            catalog.removals(now).entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .filter(removal -> remains(removal.getKey()))
                    .findFirst()
                    .ifPresent(first -> recorder.record(Kind.KEY_REMAINS, first.getKey(), first.getValue()));
        }
    }

    private boolean remains(String id) {
        String name = KeyNames.jobName(KeyCatalog.jobOf(id), KeyCatalog.keyOf(id));
        return !jobs.record(name).isEmpty()
                || jobs.find(name).isPresent()
                || names.hasCandidates(KeyNames.leadership(name));
    }
}
