package io.omnipaxos.sample.tenants;

import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.UnfinishedTimes;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Simulates a storage outage for some tenants, so that the live view has failed exports to rerun. */
@RestController
@RequestMapping("/outage")
@ConditionalOnBooleanProperty("sample.tenants")
class OutageController {

    private final Tenants tenants;
    private final ObjectProvider<ScheduledJobs> jobs;
    private final Standby standby;

    /** @param jobs absent without run records, as with the test kit's leadership */
    OutageController(Tenants tenants, ObjectProvider<ScheduledJobs> jobs, Standby standby) {
        this.standby = standby;
        this.tenants = tenants;
        this.jobs = jobs;
    }

    /**
     * The state of the storage and the exports, and the nodes that take none.
     *
     * @param failed the number of tenants whose last export failed
     * @param paused the number of tenants whose export is paused
     * @param overdue the number of tenants whose export is late
     * @param invalid the number of tenants whose schedule is invalid
     * @param unfinished the number of scheduled exports that are not done
     * @param standby the pids of the nodes on standby
     */
    record Outage(
            boolean active, int failed, int paused, int overdue, int invalid, long unfinished, List<Long> standby) {}

    @GetMapping
    Outage state() {
        boolean active = tenants.hasOutage();
        UnfinishedTimes times = jobs.getObject().unfinished(Tenants.JOB, 0, 0);
        List<Long> onStandby = standby.nodes().stream().map(Standby.Node::pid).toList();
        return jobs.getObject()
                .keySummary(Tenants.JOB)
                .map(keys -> new Outage(
                        active,
                        keys.failing(),
                        keys.paused(),
                        keys.overdue(),
                        keys.invalid(),
                        times.count() + times.dropped(),
                        onStandby))
                .orElseGet(() -> new Outage(active, 0, 0, 0, 0, 0, onStandby));
    }

    /** Also starts the affected exports, which are otherwise due only at night. */
    @PutMapping
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void begin() {
        tenants.setOutage(true);
        tenants.exportsInRegion()
                .forEach(export -> jobs.getObject().requestRun(export).join());
    }

    @DeleteMapping
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void end() {
        tenants.setOutage(false);
    }
}
