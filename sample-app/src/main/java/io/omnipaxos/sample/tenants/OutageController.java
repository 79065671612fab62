package io.omnipaxos.sample.tenants;

import io.omnipaxos.spring.scheduling.KeySummary;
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

    /** @param failed the number of tenants whose last export failed */
    record Outage(boolean active, int failed) {}

    @GetMapping
    Outage state() {
        return new Outage(
                tenants.hasOutage(),
                jobs.getObject()
                        .keySummary(Tenants.JOB)
                        .map(KeySummary::failing)
                        .orElse(0));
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
