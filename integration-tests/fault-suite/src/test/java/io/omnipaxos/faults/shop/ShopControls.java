package io.omnipaxos.faults.shop;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lets the suite place, start and observe the jobs. */
@RestController
class ShopControls {

    private final Leadership cluster;
    private final Leadership name;
    private final ScheduledJobs scheduled;
    private final ShopJobs jobs;
    private final ThreadPoolTaskScheduler scheduler;

    ShopControls(
            Leadership cluster,
            Leaderships names,
            ScheduledJobs scheduled,
            ShopJobs jobs,
            ThreadPoolTaskScheduler scheduler) {
        this.cluster = cluster;
        this.name = names.get(ShopJobs.NAME);
        this.scheduled = scheduled;
        this.jobs = jobs;
        this.scheduler = scheduler;
    }

    /** Passes the name to the cluster's leader, and returns whether this node holds both leaderships. */
    @PostMapping("/gather")
    boolean gather() {
        boolean holdsName = name.leaseRemaining().isPresent();
        boolean leads = cluster.leaseRemaining().isPresent();
        if (holdsName && !leads) {
            var unused = cluster.leader().map(leader -> name.transferTo(leader.pid()));
        }
        return holdsName && leads;
    }

    @PostMapping("/nightly")
    void startNightlyJobs() {
        ShopJobs.NIGHTLY.forEach(scheduled::requestRun);
        var unusedReport = scheduler.submit(() -> {
            jobs.shedLockReport();
            return null;
        });
        var unusedClosing = scheduler.submit(() -> {
            jobs.shedLockClosing();
            return null;
        });
    }

    @PostMapping("/running")
    int running() {
        return jobs.running();
    }
}
