package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Journal;
import com.example.support.Node;
import com.example.support.Program;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.WhileLeader;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Leader tasks in a handover. Each program that needs a rule is followed by those that the rule could harm. */
class UnitsOfWorkProgram extends Program {

    /** What another system has received. */
    private final List<String> sent = new CopyOnWriteArrayList<>();

    private Node leader;
    private Units units;
    private Journal journal;

    UnitsOfWorkProgram() {
        super(Shop.class, "omnipaxos.handover.drain-timeout=9s");
    }

    @BeforeEach
    void findLeader() {
        sent.clear();
        leader = cluster.leader();
        units = leader.bean(Units.class);
        journal = leader.bean(Journal.class);
    }

    @Test
    void aConsumerAcknowledgesTheMessageThatItHasBooked() {
        handOverAt("acknowledged", () -> {
            for (int message = 0; !Thread.currentThread().isInterrupted(); message++) {
                book("acknowledged", message);
                send(message);
            }
        });

        assertThat(entries("acknowledged")).isNotEmpty().isEqualTo(sent);
    }

    @Test
    void aConsumerBooksEveryMessageThatItHasRemovedFromItsQueue() {
        BlockingQueue<Integer> queue = messages();

        handOverAt("removed", () -> {
            while (!Thread.currentThread().isInterrupted()) {
                book("removed", queue.take());
            }
        });

        assertThat(entries("removed")).isNotEmpty().hasSize(queue.remainingCapacity());
    }

    @Test
    void soDoesAConsumerThatNeverChecksItsInterrupt() {
        BlockingQueue<Integer> queue = messages();

        handOverAt("unchecked", () -> {
            while (true) {
                book("unchecked", queue.take());
            }
        });

        assertThat(entries("unchecked")).isNotEmpty().hasSize(queue.remainingCapacity());
    }

    @Test
    void soDoesAConsumerThatAsksWhetherItLeads() {
        BlockingQueue<Integer> queue = messages();

        handOverAt("guarded", () -> {
            while (true) {
                int message = queue.take();
                if (leader.leadership().isLeader()) {
                    book("guarded", message);
                }
            }
        });

        assertThat(entries("guarded")).isNotEmpty().hasSize(queue.remainingCapacity());
    }

    @Test
    void anExportThatHasLeftItsLoopEarlyIsNotMarkedAsComplete() {
        handOverAt("export", () -> {
            for (int row = 0; row < 1000 && !Thread.currentThread().isInterrupted(); row++) {
                book("export", row);
            }
            book("export", Thread.interrupted() ? "partial" : "complete");
        });

        assertThat(entries("export")).endsWith("partial");
    }

    @Test
    void aTaskBlocksAndWritesInItsCleanup() {
        handOverAt("cleanup", () -> {
            try {
                while (!Thread.currentThread().isInterrupted()) {
                    book("cleanup", "batch");
                    Thread.sleep(50);
                }
            } finally {
                Thread.interrupted();
                Thread.sleep(700);
                book("cleanup", "position");
            }
        });

        assertThat(entries("cleanup")).endsWith("batch", "position");
    }

    @Test
    void aTransactionThatPollsIsInterrupted() {
        handOverAt("polling", () -> {
            units.inTransaction(() -> {});
            units.inTransaction(() -> workFor(10, "polling"));
        });

        assertThat(entries("polling")).isEmpty();
    }

    @Test
    void aLongLeaderOnlyCallCompletes() {
        handOverAt("long", () -> {
            units.onLeader(() -> {});
            units.onLeader(() -> units.inTransaction(() -> workFor(4, "long")));
        });

        assertThat(entries("long")).containsExactly("completed");
    }

    @Test
    void aLeaderOnlyCallThatContainsTheLoopIsInterrupted() {
        handOverAt("loop", () -> units.onLeader(() -> workFor(30, "loop")));

        assertThat(entries("loop")).isEmpty();
    }

    @Test
    void parallelWorkersCommitEachRowThatTheyHaveSent() {
        relay(
                "parallel",
                Flux.range(0, 10_000)
                        .flatMap(
                                row -> onWorker(() -> units.inTransaction(() -> {
                                    sent.add(row.toString());
                                    Thread.sleep(100 + row % 7 * 20);
                                    journal.add("parallel", row);
                                    if (row == 8) {
                                        cluster.pauses().interruptiblyAt("parallel");
                                    }
                                })),
                                4));

        assertThat(entries("parallel")).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void theOpenUnitOfAWorkerBeginsNestedUnits() {
        relay(
                "nested",
                onWorker(() -> units.inTransaction(() -> {
                            book("nested", "first");
                            book("nested", "second");
                            units.onLeader(() -> book("nested", "third"));
                        }))
                        .flux());

        assertThat(entries("nested")).containsExactly("first", "second", "third");
    }

    @Test
    void aTransactionWaitsForUnitsOnOtherThreads() {
        Flux<?> parts = Flux.range(0, 5)
                .concatMap(row -> onWorker(() -> book("parts", row))
                        .then(onWorker(() -> units.onLeader(() -> book("parts", "call")))));

        relay(
                "parts",
                onWorker(() -> units.inTransaction(() -> {
                            parts.blockLast();
                            journal.add("parts", "completed");
                        }))
                        .flux());

        assertThat(entries("parts")).hasSize(11).endsWith("completed");
    }

    private static BlockingQueue<Integer> messages() {
        BlockingQueue<Integer> queue = new LinkedBlockingQueue<>(1000);
        IntStream.range(0, 1000).forEach(queue::add);
        return queue;
    }

    private void book(String topic, Object message) {
        units.inTransaction(() -> {
            cluster.pauses().interruptiblyAt(topic);
            Thread.sleep(20);
            journal.add(topic, message);
        });
    }

    private void send(int message) throws InterruptedException {
        Thread.sleep(20);
        sent.add(String.valueOf(message));
    }

    private void workFor(int seconds, String topic) throws Exception {
        cluster.pauses().interruptiblyAt(topic);
        for (int step = 0; step < 5 * seconds; step++) {
            journal.count(topic);
            Thread.sleep(200);
        }
        journal.add(topic, "completed");
    }

    private static Mono<?> onWorker(Runnable work) {
        return Mono.fromRunnable(work).subscribeOn(Schedulers.boundedElastic());
    }

    private void relay(String point, Flux<?> pipeline) {
        await().until(() ->
                leader.bean(Tasks.class).pipelines.tryEmitNext(pipeline).isSuccess());
        handOverAt(point);
    }

    private void handOverAt(String point, Executable task) {
        leader.bean(Tasks.class).loops.add(task);
        handOverAt(point);
    }

    private void handOverAt(String point) {
        cluster.pauses().awaitReached(point);
        CompletableFuture<Void> handover = inBackground(cluster::handOver);
        await().until(() -> !leader.leadership().isLeader());
        cluster.pauses().resume(point);
        handover.join();
    }

    @Application
    @Import({Tasks.class, Units.class})
    static class Shop {}

    static class Tasks {

        final BlockingQueue<Executable> loops = new LinkedBlockingQueue<>();
        final Sinks.Many<Flux<?>> pipelines = Sinks.many().multicast().directBestEffort();

        @WhileLeader
        void blocking() throws Throwable {
            loops.take().execute();
        }

        @WhileLeader
        Flux<?> reactive() {
            return pipelines.asFlux().concatMap(pipeline -> pipeline);
        }
    }

    static class Units {

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void inTransaction(Executable work) {
            run(work);
        }

        @LeaderOnly
        void onLeader(Executable work) {
            run(work);
        }

        private static void run(Executable work) {
            try {
                work.execute();
            } catch (Throwable failure) {
                throw new IllegalStateException(failure);
            }
        }
    }
}
