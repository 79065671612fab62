package io.omnipaxos.faults.shop;

import io.omnipaxos.faults.check.Progress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends requests to each node at a fixed rate, whether or not earlier ones were answered. Thread-safe. */
public final class Customers implements AutoCloseable {

    /** Enough to occupy all 200 request threads of a node if each request waits 30 s for its lock. */
    private static final int PER_SECOND = 8;

    private static final int PRODUCTS = 100;
    private static final int BURST = 1_000;
    private static final int NO_RESPONSE = 0;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sales = new AtomicInteger();
    private final List<String> nodes;

    private record Request(Instant sent, CompletableFuture<Integer> response) {

        int status() {
            return response.getNow(NO_RESPONSE);
        }
    }

    public Customers(List<String> nodes) {
        this.nodes = nodes;
        var unused = thread.scheduleAtFixedRate(
                () -> nodes.forEach(node -> buy(node, sales.getAndIncrement() % PRODUCTS)),
                0,
                1_000 / PER_SECOND,
                TimeUnit.MILLISECONDS);
    }

    /** Sends many requests to each node at once, each for another lock. */
    public void burst() {
        for (int i = 0; i < BURST * nodes.size(); i++) {
            buy(nodes.get(i % nodes.size()), PRODUCTS + i);
        }
    }

    private void buy(String node, int product) {
        requests.add(new Request(
                Instant.now(),
                post(node, "/sales/" + product)
                        .thenApply(HttpResponse::statusCode)
                        .exceptionally(failure -> NO_RESPONSE)));
    }

    public CompletableFuture<HttpResponse<String>> post(String node, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node + path))
                .timeout(Progress.BOUND)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Returns whether the requests of three to one seconds ago were sent after an instant, and nine in ten have succeeded. */
    public boolean areServedAfter(Instant time) {
        Instant from = Instant.now().minusSeconds(3);
        double served = requests.stream()
                .filter(request ->
                        request.sent().isAfter(from) && request.sent().isBefore(from.plusSeconds(2)))
                .mapToInt(request -> request.status() == 200 ? 1 : 0)
                .average()
                .orElse(0);
        return from.isAfter(time) && served >= 0.9;
    }

    /** Counts the requests since the last call by their status, which is 0 without a response. */
    public Map<Integer, Integer> takeStatuses() {
        Map<Integer, Integer> counts = new TreeMap<>();
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            counts.merge(request.status(), 1, Integer::sum);
        }
        return counts;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
