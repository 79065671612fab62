package io.omnipaxos.kubernetes;

import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.WhileLeader;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** A leader task, a job for each second, and a replicated map. */
@EnableAutoConfiguration
@EnableScheduling
@RestController
public class ClusterApplication {

    private final ReplicatedMap<Long> map;

    ClusterApplication(ReplicatedMaps maps) {
        this.map = maps.get("writes", Long.class);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(ClusterApplication.class, arguments);
    }

    @EventListener(ApplicationReadyEvent.class)
    public void ready() {
        Journal.add(Journal.Kind.READY, 0);
    }

    @WhileLeader
    public void work(Tenure tenure) throws InterruptedException {
        while (true) {
            Journal.add(Journal.Kind.STEP, tenure.fencingToken());
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    @LeaderOnly
    @Scheduled(cron = "* * * * * *")
    public void job() {
        Journal.add(
                Journal.Kind.JOB,
                ScheduledRun.current().orElseThrow().scheduledTime().getEpochSecond());
    }

    @GetMapping("/write/{key}")
    public void write(@PathVariable("key") long key) {
        map.put(Long.toString(key), key);
    }

    @GetMapping("/keys")
    public String keys() {
        return String.join(",", map.keys());
    }
}
