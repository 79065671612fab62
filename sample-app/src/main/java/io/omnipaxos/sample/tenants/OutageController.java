package io.omnipaxos.sample.tenants;

import io.omnipaxos.spring.scheduling.ScheduledJobs;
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

    /** @param jobs absent without run records, as with the test kit's leadership */
    OutageController(Tenants tenants, ObjectProvider<ScheduledJobs> jobs) {
        this.tenants = tenants;
        this.jobs = jobs;
    }

    /**
     * The state of the storage and the exports.
     *
     * @param failed the number of tenants whose last export failed
     * @param paused the number of tenants whose export is paused
     * @param overdue the number of tenants whose export is late
     */
    record Outage(boolean active, int failed, int paused, int overdue) {}

    @GetMapping
    Outage state() {
        boolean active = tenants.hasOutage();
        return jobs.getObject()
                .keySummary(Tenants.JOB)
                .map(keys -> new Outage(active, keys.failing(), keys.paused(), keys.overdue()))
                .orElseGet(() -> new Outage(active, 0, 0, 0));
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
