package io.omnipaxos.internal.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.support.concurrent.RequestThreads.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class RequestThreadsTest {

    private final List<Request> requests = new ArrayList<>();
    private boolean cutOff = true;
    private long millis;

    @AfterEach
    void endRequests() {
        requests.forEach(Request::close);
    }

    @ParameterizedTest
    @CsvSource({"200, 150", "20, 15", "4, 2", "2, 0", "1, 0"})
    void reservesAQuarterOfTheThreadsAndAtLeastTwo(int maxThreads, int waiting) {
        occupy(maxThreads, maxThreads);

        assertThat(requests.stream().filter(request -> !request.isExcess()))
                .containsExactlyElementsOf(requests.subList(0, waiting));
    }

    @Test
    void refusesNothingWhileTheNodeIsConnected() {
        cutOff = false;
        occupy(20, 20);

        pollFor(10_000);

        assertThat(requests).noneMatch(Request::isExcess);
    }

    @Test
    void aRequestThatEndsLetsAnotherWait() {
        occupy(20, 17);

        requests.remove(0).close();

        assertThat(requests).filteredOn(Request::isExcess).hasSize(1);
    }

    @Test
    void endsEveryWaitIfTheReserveStaysOccupied() {
        occupy(20, 20);
        pollFor(1750);
        assertThat(ClusterWaits.mustAbort()).isFalse();

        pollFor(250);

        assertThat(ClusterWaits.mustAbort()).isTrue();
        assertThat(requests).allMatch(Request::isExcess);
    }

    @Test
    void workOutlastsAnOutageWhileMostOfTheReserveIsFree() {
        occupy(20, 17);

        pollFor(30_000);

        assertThat(ClusterWaits.mustAbort()).isFalse();
    }

    @Test
    void anEarlierShortageDoesNotCount() {
        occupy(20, 20);
        pollFor(2000);
        cutOff = false;
        pollFor(1000);

        cutOff = true;

        assertThat(ClusterWaits.mustAbort()).isFalse();
    }

    @Test
    void refusesNoOtherThread() {
        occupy(1, 1);

        assertThat(ClusterWaits.isRefused()).isTrue();
        assertThat(CompletableFuture.supplyAsync(ClusterWaits::isRefused, task -> new Thread(task).start())
                        .join())
                .isFalse();
    }

    @Test
    void aResultThatIsReadyIsNotRefused() {
        occupy(1, 1);

        assertThat(ClusterWaits.confirm(CompletableFuture.completedFuture(true)))
                .isTrue();
    }

    @Test
    void aRefusalLeavesAReleasePending() {
        occupy(1, 1);
        CompletableFuture<Boolean> release = new CompletableFuture<>();

        assertThat(ClusterWaits.confirm(release)).isFalse();
        assertThat(release).isNotDone();
    }

    @Test
    void aPermittedWaitKeepsItsTimeout() {
        occupy(20, 1);

        assertThatThrownBy(() -> ClusterWaits.get(new CompletableFuture<>(), 1000))
                .isInstanceOf(TimeoutException.class);
    }

    private void occupy(int maxThreads, int count) {
        RequestThreads threads =
                new RequestThreads(maxThreads, () -> cutOff, () -> TimeUnit.MILLISECONDS.toNanos(millis));
        while (requests.size() < count) {
            requests.add(threads.enter());
        }
    }

    private void pollFor(long duration) {
        for (long end = millis + duration; millis < end; millis += 250) {
            requests.forEach(Request::isExcess);
        }
    }
}
