package io.omnipaxos.internal.leadership.tenure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The requests to give up a leadership, in the order of their arrival. The grantor sees one at a time, and a handover responds to
 * all that wait. Used on the loop, except for {@link #submit}.
 */
final class HandoverRequests {

    private final Grantor grantor;
    private final LeadershipContext context;
    private final LeadershipLog log;
    private final List<Request> requests = new ArrayList<>();
    private boolean handingOver;

    /** @param quiet whether a refusal is expected, and therefore not logged */
    private record Request(
            long successor,
            boolean evenIfNobodyFollows,
            boolean quiet,
            LongConsumer onBegin,
            CompletableFuture<Boolean> given) {}

    HandoverRequests(Grantor grantor, LeadershipContext context, LeadershipLog log) {
        this.grantor = grantor;
        this.context = context;
        this.log = log;
    }

    /**
     * Completes with whether the leadership was given up, and to this successor unless that is 0. Thread-safe.
     *
     * @param onBegin receives the actual successor on the loop, if a handover begins while the request waits
     */
    CompletableFuture<Boolean> submit(
            long successor, boolean evenIfNobodyFollows, boolean quiet, LongConsumer onBegin) {
        Request request = new Request(successor, evenIfNobodyFollows, quiet, onBegin, new CompletableFuture<>());
        context.loop()
                .execute(
                        () -> {
                            requests.add(request);
                            if (requests.size() == 1 && !handingOver) {
                                askForFirst();
                            }
                        },
                        () -> request.given().complete(false));
        // The application's dependent actions must not run on the loop.
        return request.given().isDone()
                ? request.given()
                : request.given().thenApplyAsync(Function.identity(), context.answers());
    }

    private void askForFirst() {
        Request first = requests.getFirst();
        grantor.endLeadership(first.successor(), first.evenIfNobodyFollows());
    }

    void refused(String reason) {
        Request first = handingOver || requests.isEmpty() ? null : requests.remove(0);
        if (first == null || !first.quiet()) {
            log.handoverRefused(context, reason);
        }
        if (first != null) {
            first.given().complete(false);
            if (!requests.isEmpty()) {
                askForFirst();
            }
        }
    }

    void handoverBegan(long successor) {
        handingOver = true;
        requests.forEach(request -> request.onBegin().accept(successor));
    }

    /** @param nextLeader completes with the pid of the node that takes over, or 0 */
    void handoverEnded(CompletableFuture<Long> nextLeader) {
        handingOver = false;
        answer(nextLeader);
    }

    void answer(CompletableFuture<Long> nextLeader) {
        for (Request request : requests) {
            var _ = nextLeader.thenAccept(
                    next -> request.given().complete(request.successor() == 0 || request.successor() == next));
        }
        requests.clear();
    }

    /** Refuses the waiting requests, because the grantor will not respond any more. */
    void close() {
        requests.forEach(request -> request.given().complete(false));
        requests.clear();
    }
}
