package io.omnipaxos.faults;

import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.workload.Aim;
import io.omnipaxos.faults.workload.Effects;
import io.omnipaxos.faults.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Random;

/**
 * Kills or pauses the node that has reached a chosen point of a transaction. Each signal meets every aim before any repeats.
 *
 * <p>A pause lasts until another node has begun the same work. Before the commit, the fenced transaction blocks its
 * successor, so that pause lasts until the session has expired and the other workloads have moved. Without fencing, a
 * pause at {@code counter-before-commit} loses an increment, and one at {@code job-after-commit} inserts a second
 * row.
 */
final class AimedFaults {

    private final Deck<Aim> kills;
    private final Deck<Aim> pauses;
    private final boolean fenced;

    AimedFaults(Settings settings, Random random) {
        this.kills = new Deck<>(settings.aims(), random);
        this.pauses = new Deck<>(settings.aims(), random);
        this.fenced = settings.fenced();
    }

    void kill(Run run) throws IOException {
        Aim aim = kills.draw();
        Node victim = trap(run, aim);
        victim.kill();
        Files.delete(aim.reached(run.cluster().directory()));
        run.start(List.of(victim));
    }

    void pause(Run run) throws IOException {
        Aim aim = pauses.draw();
        Node victim = trap(run, aim);
        victim.pause();
        if (fenced && aim.point() == Aim.Point.BEFORE_COMMIT) {
            // The verified transaction blocks its successor, so only the other workloads show that there is one.
            run.proceed(1.2);
            run.awaitProgress(run.cluster().nodesExcept(victim));
        } else {
            awaitSuccessor(run, aim, victim);
        }
        run.proceed(0.1, 0.4);
        Files.delete(aim.reached(run.cluster().directory()));
        victim.resume();
    }

    private static Node trap(Run run, Aim aim) throws IOException {
        long since = System.nanoTime();
        Files.createFile(aim.armed(run.cluster().directory()));
        return run.awaitNode(
                "a node reaches " + aim, since, event -> event.subject().equals(aim.name()));
    }

    /** Waits for the successor's read, because its write may have to wait for a row that the victim has updated. */
    private static void awaitSuccessor(Run run, Aim aim, Node victim) {
        boolean isJob = aim.workload() == Workload.TRANSACTIONAL_JOB;
        Kind kind = isJob ? Kind.JOB_ATTEMPT : Kind.COUNT_ATTEMPT;
        String subject = isJob ? Effects.JOB : Effects.COUNTER;
        run.awaitNode(
                "another node continues " + aim.workload(),
                System.nanoTime(),
                event -> event.kind() == kind && event.subject().equals(subject) && !event.isFrom(victim.name()));
    }
}
