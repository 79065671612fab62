package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.omnipaxos.internal.operations.metrics.JobMeters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A simulated cluster whose real meters are scraped once a minute, which is Prometheus' default. It begins at 00:00:30, and is
 * scraped at 30 seconds past each minute.
 */
final class JobScenario {

    /** The scrape at 00:05:30 is the last one within five minutes of the first due time, 00:01:00. */
    static final int LAST_MINUTE = 5;

    final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofSeconds(1));

    /** The problem that each node showed at the last minute. */
    final Map<SimulatedNode, JobProblem> problems = new LinkedHashMap<>();

    SimulatedNode leader;
    SimulatedNode follower;

    private final Instant start = cluster.now;
    private final Map<SimulatedNode, PrometheusMeterRegistry> registries = new LinkedHashMap<>();
    private final Map<String, Map<Long, String>> series = new TreeMap<>();
    private long scraped;

    JobScenario() {
        cluster.afterTick = this::scrapeIfDue;
    }

    /** Starts a leader and a follower with the same jobs. */
    JobScenario start(UnaryOperator<SimulatedNode> jobs) {
        leader = node(jobs);
        follower = node(jobs);
        cluster.elect(leader);
        cluster.pass("2s");
        return this;
    }

    @SuppressWarnings("resource")
    SimulatedNode node(UnaryOperator<SimulatedNode> jobs) {
        SimulatedNode node = jobs.apply(cluster.node());
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new JobMeters(registry, node.jobs);
        registries.put(node, registry);
        return node;
    }

    void crash(SimulatedNode node) {
        cluster.crash(node);
        registries.remove(node);
    }

    /** Blocks the calling scheduler thread until the scenario ends. */
    void hang() {
        cluster.pass(Duration.between(cluster.now, start.plus(Duration.ofMinutes(LAST_MINUTE))));
    }

    private void scrapeIfDue() {
        long minute = Duration.between(start, cluster.now).toMinutes();
        if (minute == scraped || minute > LAST_MINUTE) {
            return;
        }
        scraped = minute;
        problems.clear();
        registries.forEach((node, registry) -> {
            node.jobs.find(JOB).map(JobStatus::problem).ifPresent(problem -> problems.put(node, problem));
            registry.scrape().lines().filter(line -> !line.startsWith("#")).forEach(line -> {
                int space = line.lastIndexOf(' ');
                String name = line.substring(0, space).replace("{", "{job=\"app\",instance=\"" + node.pid + "\",");
                series.computeIfAbsent(name, added -> new TreeMap<>()).put(minute, line.substring(space + 1));
            });
        });
    }

    /** The scraped series in the form of promtool's {@code input_series}. */
    List<Map<String, String>> inputSeries() {
        List<Map<String, String>> input = new ArrayList<>();
        series.forEach((name, samples) -> {
            List<String> values = new ArrayList<>();
            for (long minute = 0; minute <= LAST_MINUTE; minute++) {
                values.add(samples.getOrDefault(minute, samples.containsKey(minute - 1) ? "stale" : "_"));
            }
            input.add(Map.of("series", name, "values", String.join(" ", values)));
        });
        return input;
    }
}
