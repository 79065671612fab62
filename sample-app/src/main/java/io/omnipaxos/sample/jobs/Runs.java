package io.omnipaxos.sample.jobs;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.sample.settlement.Settlement;
import io.omnipaxos.spring.state.MapChange;
import io.omnipaxos.spring.state.MapEntries;
import io.omnipaxos.spring.state.MapListener;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Records runs in a replicated map, and serves the recent ones from a local copy, which needs no quorum. */
@RestController
@ConditionalOnBooleanProperty("sample.named-jobs")
class Runs {

    private static final Logger LOG = LoggerFactory.getLogger(Runs.class);

    /** Runs per job: at one per second, enough for somewhat longer than the timeline shows. */
    private static final int KEPT = 90;

    private static final Comparator<Run> ORDER =
            Comparator.comparingLong(Run::at).thenComparingLong(Run::pid);

    private final ReplicatedMap<Run> stored;
    private final Leadership cluster;
    private final Leaderships leaderships;
    private final long pid;
    private final Map<String, NavigableSet<Run>> recent = new HashMap<>();

    Runs(
            ReplicatedMaps maps,
            ReplicatedMap<Settlement> settlements,
            Leadership cluster,
            Leaderships leaderships,
            NodeSettings node) {
        this.stored = maps.get("runs", Run.class);
        this.cluster = cluster;
        this.leaderships = leaderships;
        this.pid = node.pid();
        watch(stored, run -> run);
        watch(
                settlements,
                done -> new Run(
                        "settlements", done.pid(), done.token(), done.at().toEpochMilli()));
    }

    /** Records a run of the calling job or task. The write is fenced, so the run of a deposed holder is rejected. */
    void record(String job) {
        long token = leaderships.currentFence().map(fence -> fence.token()).orElseGet(cluster::fencingToken);
        Run run = new Run(job, pid, token, System.currentTimeMillis());
        try {
            // Keys are reused, which bounds the map.
            stored.put(job + "-" + pid + "-" + run.at() / 1000 % KEPT, run);
        } catch (AppendException failure) {
            LOG.warn("A run of '{}' with token {} was not confirmed: {}", job, run.token(), failure.getMessage());
        }
    }

    /** Notes a callback on this node only, because a node that has lost the leadership may have no quorum to write to. */
    void note(String callback, Tenure tenure) {
        add(new Run(callback, pid, tenure.fencingToken(), System.currentTimeMillis()));
    }

    @GetMapping("/runs")
    synchronized List<Run> recent() {
        return recent.values().stream().flatMap(Collection::stream).toList();
    }

    private <V> void watch(ReplicatedMap<V> map, Function<V, Run> toRun) {
        map.watch(new MapListener<>() {
            @Override
            public void present(MapEntries<V> entries) {
                entries.values().values().forEach(value -> add(toRun.apply(value)));
            }

            @Override
            public void changed(MapChange<V> change) {
                V value = change.newValue();
                if (value != null) {
                    add(toRun.apply(value));
                }
            }
        });
    }

    private synchronized void add(Run run) {
        NavigableSet<Run> runs = recent.computeIfAbsent(run.job(), job -> new TreeSet<>(ORDER));
        runs.add(run);
        if (runs.size() > KEPT) {
            runs.pollFirst();
        }
    }
}
