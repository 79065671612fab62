package io.omnipaxos.sample.tenants;

import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.KeyedRun;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Service;

/** Keeps the tenants and runs their exports. A real application would keep them in its database instead of a replicated map. */
@Service
@ConditionalOnBooleanProperty("sample.tenants")
class Tenants {

    static final String JOB = "export";

    /** The tenants in these time zones share the storage that the demo can break. */
    private static final String REGION = "Asia";

    private static final Logger LOG = LoggerFactory.getLogger(Tenants.class);

    private final ReplicatedMap<Tenant> tenants;
    private final ReplicatedMap<Boolean> outages;
    private final KeyedJob exports;

    Tenants(ReplicatedMaps maps, KeyedJobs jobs) {
        this.tenants = maps.get("tenants", Tenant.class);
        this.outages = maps.get("outages", Boolean.class);
        this.exports = jobs.declare(JOB, this::keys, this::export);
    }

    private List<JobKey> keys() {
        return all().entrySet().stream()
                .map(tenant -> JobKey.cron(
                        tenant.getKey(),
                        tenant.getValue().cron(),
                        tenant.getValue().zone()))
                .toList();
    }

    private void export(KeyedRun run) throws IOException {
        if (hasOutage() && tenants.get(run.key()).filter(Tenants::isInRegion).isPresent()) {
            throw new IOException("the storage in " + REGION + " is unavailable");
        }
        LOG.info("Exporting the tenant {} for {} with token {}", run.key(), run.scheduledTime(), run.fencingToken());
    }

    /** Runs on one node, so a restart does not bring back a removed tenant. It may be tried again after a crash. */
    @RunOnce("seed-tenants")
    @EventListener(ApplicationReadyEvent.class)
    void seed() {
        save("acme", new Tenant("*/15 * * * * *", "America/New_York"));
        save("bergmann", new Tenant("0 * * * * *", "Europe/Berlin"));
        save("sakura", new Tenant("0 0 2 * * *", "Asia/Tokyo"));
        save("hanbit", new Tenant("0 0 2 * * *", "Asia/Seoul"));
        save("merlion", new Tenant("0 0 2 * * *", "Asia/Singapore"));
    }

    boolean hasOutage() {
        return outages.get(REGION).orElse(false);
    }

    void setOutage(boolean active) {
        outages.put(REGION, active);
    }

    /** Returns the job names of the exports that fail during an outage. */
    List<String> exportsInRegion() {
        return all().entrySet().stream()
                .filter(tenant -> isInRegion(tenant.getValue()))
                .map(tenant -> exports.nameOf(tenant.getKey()))
                .toList();
    }

    private static boolean isInRegion(Tenant tenant) {
        // A request may have omitted the zone.
        return String.valueOf(tenant.zone()).startsWith(REGION + "/");
    }

    Map<String, Tenant> all() {
        return tenants.entries().values();
    }

    /** Without the refresh, the nodes would notice a change at their next poll. */
    void save(String id, Tenant tenant) {
        tenants.put(id, tenant);
        var _ = exports.refresh();
    }

    void remove(String id) {
        tenants.remove(id);
        var _ = exports.refresh();
    }
}
