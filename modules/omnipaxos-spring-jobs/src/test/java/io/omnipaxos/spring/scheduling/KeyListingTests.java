package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.jobs.keys.KeyLimit;
import io.omnipaxos.internal.jobs.keys.KeyListing;
import io.omnipaxos.internal.jobs.keys.KeyedDeclaration;
import io.omnipaxos.internal.jobs.keys.KeyedLog;
import io.omnipaxos.internal.support.heap.HeapBudget;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Suppliers that hang on real threads. The test passes the time to each tick; a call may take 30 seconds. */
class KeyListingTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Semaphore entered = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private final List<Long> applied = new CopyOnWriteArrayList<>();

    private KeyListing listing(Supplier<Collection<JobKey>> supplier) {
        Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
        KeyListing listing = new KeyListing(
                new KeyedDeclaration(
                        "export",
                        KeyedJobOptions.defaults()
                                .refreshInterval(Duration.ofSeconds(5))
                                .values(),
                        Duration.ZERO,
                        new KeyLimit("export", 10, new HeapBudget()),
                        Duration.ofMinutes(1),
                        true,
                        () -> JobKey.listed(supplier.get()),
                        null,
                        new KeyedLog("export", clock),
                        clock,
                        task -> new Thread(task).start()),
                (keys, began) -> {
                    applied.add(began);
                    return null;
                });
        listing.start();
        return listing;
    }

    @Test
    void aSupplierThatIgnoresInterruptsKeepsFewThreadsAndItsLateResultsAreDiscarded() {
        KeyListing listing = listing(() -> {
            entered.release();
            released.acquireUninterruptibly();
            return List.of();
        });
        CompletableFuture<Void> first = listing.request();
        long now = 0;
        for (int call = 0; call < KeyListing.MAX_CALLS; call++, now += 40_000) {
            listing.tick(now);
            entered.acquireUninterruptibly();
            listing.tick(now + 30_000);
        }
        assertThat(first).failsWithin(PATIENCE).withThrowableThat().withCauseInstanceOf(TimeoutException.class);

        CompletableFuture<Void> refused = listing.request();
        listing.tick(now);
        assertThat(refused).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("3 calls");
        assertThat(listing.failure().detail()).contains("3 calls of the key supplier hang");

        released.release(1000);
        long later = now + 40_000;
        await().pollInterval(Duration.ofMillis(10)).until(() -> {
            listing.tick(later);
            return listing.failure() == null;
        });
        assertThat(applied).containsOnly(later);
    }

    @Test
    void stoppingInterruptsTheSupplierAndEndsAllRequests() {
        KeyListing listing = listing(() -> {
            entered.release();
            try {
                released.acquire();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
            return List.of();
        });
        CompletableFuture<Void> inProgress = listing.request();
        listing.tick(0);
        entered.acquireUninterruptibly();
        CompletableFuture<Void> waiting = listing.request();

        assertThat(listing.stop()).succeedsWithin(PATIENCE);
        assertThat(inProgress).isCompletedExceptionally();
        assertThat(waiting).isCompletedExceptionally();
        assertThat(listing.request()).isCompleted();
        assertThat(listing.failure()).isNull();
        assertThat(applied).isEmpty();
    }
}
