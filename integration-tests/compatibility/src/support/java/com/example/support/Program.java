package com.example.support;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.service.job.RunRecord.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tests of one application. They share its cluster and its database, and run one after the other. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class Program {

    public static final Duration PATIENCE = Duration.ofMinutes(2);

    /** A cron expression for a job that runs only on request. */
    public static final String NEVER = "0 0 0 29 2 MON";

    @RegisterExtension
    protected final Cluster cluster;

    protected Program(Class<?> application, String... properties) {
        cluster = new Cluster(application, List.of(properties));
    }

    public static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, work -> new Thread(work).start());
    }

    /** Returns the committed entries of a topic of the {@link Journal}, oldest first. */
    protected List<String> entries(String topic) {
        return cluster.sql().queryForList("select entry from journal where topic = ? order by id", String.class, topic);
    }

    /** Returns the numbers of the nodes that wrote those entries. */
    protected List<Integer> writers(String topic) {
        return cluster.sql().queryForList("select node from journal where topic = ? order by id", Integer.class, topic);
    }

    protected List<String> awaitEntries(String topic, int atLeast) {
        return await(topic).until(() -> entries(topic), entries -> entries.size() >= atLeast);
    }

    /** Waits until both nodes know that many ended runs of a job, and returns their outcomes. */
    protected List<Outcome> awaitOutcomes(String job, int atLeast) {
        await(job).until(() -> cluster.second().outcomes(job), outcomes -> outcomes.size() >= atLeast);
        return await(job).until(() -> cluster.first().outcomes(job), outcomes -> outcomes.size() >= atLeast);
    }
}
