package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Calls that meet an elected callback. Each program that needs a rule is followed by the one that the rule could harm. */
class WaitingCallsProgram extends Program {

    private static final int WEB_THREADS = 8;

    private final HttpClient http = HttpClient.newHttpClient();

    WaitingCallsProgram() {
        super(Shop.class, "server.tomcat.threads.max=" + WEB_THREADS, "server.tomcat.threads.min-spare=1");
    }

    @AfterEach
    void finishLoading() {
        cluster.pauses().resumeAll();
    }

    /** Repeats, because a busy machine can make any callback slow. */
    @Test
    void aTransactionWaitsForAQuickCallback() {
        await().until(() -> {
            Node next = cluster.follower();
            CompletableFuture<Void> ordered = new CompletableFuture<>();
            elect(() -> {
                get(next, "/order/quick").thenRun(() -> ordered.complete(null));
                Thread.sleep(400);
            });
            ordered.join();
            return entries("quick").contains("loaded");
        });
    }

    @Test
    void aCallbackPollsForTheWorkOfAPool() {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        pool.execute(() -> {});
        Prices prices = cluster.follower().bean(Prices.class);

        elect(() -> {
            Future<?> warming = pool.submit(WorkContext.current().wrap(() -> prices.touch("pool")));
            pool.shutdown();
            for (int poll = 0; poll < 10 && !warming.isDone(); poll++) {
                Thread.sleep(1000);
            }
        });

        assertThat(awaitEntries("pool", 1)).containsExactly("not loaded");
    }

    @Test
    void waitingRequestsLeaveThreadsForOtherRequests() {
        Node leader = electAndPauseAt("crowd");

        List<CompletableFuture<?>> views = views(leader, "crowd", WEB_THREADS);

        assertThat(get(leader, "/ping")).succeedsWithin(Duration.ofSeconds(20));
        cluster.pauses().resume("crowd");
        views.forEach(CompletableFuture::join);
        assertThat(entries("crowd")).containsOnly("loaded");
    }

    @Test
    void aFewRequestsAllWaitForASlowCallback() {
        Node leader = electAndPauseAt("few");
        views(leader, "few", WEB_THREADS / 2);

        await().during(Duration.ofMillis(1500)).until(() -> entries("few").isEmpty());
        cluster.pauses().resume("few");

        assertThat(awaitEntries("few", WEB_THREADS / 2)).containsOnly("loaded");
    }

    @Test
    void aHandoverLosesNoWaitingCall() {
        handOverDuring("view", "kept");

        assertThat(entries("kept")).containsExactly("loaded");
    }

    @Test
    void aRevokedCallbackStillEndsACallThatHasWaited() {
        handOverDuring("watch", "watch");

        assertThat(entries("watch")).doesNotContain("interrupted");
    }

    private void handOverDuring(String path, String topic) {
        Node leader = electAndPauseAt(topic);
        CompletableFuture<?> call = get(leader, "/" + path + "/" + topic);
        awaitEntries(topic + " arrived", 1);
        await().during(Duration.ofSeconds(1)).until(() -> !call.isDone());

        CompletableFuture<Void> handover = inBackground(cluster::handOver);
        await().until(() -> !leader.leadership().isLeader());
        cluster.pauses().resume(topic);
        CompletableFuture.allOf(call, handover).join();
    }

    private List<CompletableFuture<?>> views(Node leader, String topic, int count) {
        List<CompletableFuture<?>> views = Stream.<CompletableFuture<?>>generate(() -> get(leader, "/view/" + topic))
                .limit(count)
                .toList();
        awaitEntries(topic + " arrived", count);
        return views;
    }

    private Node electAndPauseAt(String point) {
        Node leader = elect(() -> cluster.pauses().at(point));
        cluster.pauses().awaitReached(point);
        return leader;
    }

    private Node elect(Executable load) {
        cluster.follower().bean(Prices.class).loadNextWith(load);
        return cluster.handOver();
    }

    private CompletableFuture<?> get(Node node, String path) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create(node.url() + path)).build(), HttpResponse.BodyHandlers.discarding());
    }

    @Application(modules = {"jdbc", "transaction", "webmvc", "tomcat", "servlet", "http"})
    @Import({Prices.class, Orders.class})
    static class Shop {}

    static class Prices extends Work {

        private final AtomicReference<Executable> nextLoad = new AtomicReference<>(() -> {});
        private volatile boolean loaded;
        private volatile CountDownLatch discarded = new CountDownLatch(0);

        void loadNextWith(Executable load) {
            nextLoad.set(load);
        }

        @OnLeaderElected
        void load() throws Throwable {
            nextLoad.getAndSet(() -> {}).execute();
            discarded = new CountDownLatch(1);
            loaded = true;
        }

        @OnLeaderRevoked(usedByWork = true)
        void discard() {
            loaded = false;
        }

        @OnLeaderRevoked(stopsWork = true)
        void stop() {
            discarded.countDown();
        }

        @LeaderOnly(otherwise = Otherwise.SKIP)
        void touch(String topic) {
            journal.add(topic, loaded ? "loaded" : "not loaded");
        }

        @LeaderOnly(otherwise = Otherwise.SKIP)
        void watch(String topic) {
            try {
                discarded.await();
            } catch (InterruptedException drainTimeout) {
                journal.add(topic, "interrupted");
            }
        }
    }

    @RestController
    static class Orders extends Work {

        @Autowired
        private Prices prices;

        @Transactional
        @GetMapping("/order/{topic}")
        void order(@PathVariable("topic") String topic) {
            journal.add(topic, "ordered");
            prices.touch(topic);
        }

        @GetMapping("/view/{topic}")
        void view(@PathVariable("topic") String topic) {
            journal.add(topic + " arrived", "view");
            prices.touch(topic);
        }

        @GetMapping("/watch/{topic}")
        void watch(@PathVariable("topic") String topic) {
            journal.add(topic + " arrived", "watch");
            prices.watch(topic);
        }

        @GetMapping("/ping")
        void ping() {}
    }
}
