package io.omnipaxos.internal.node.runtime;

import static io.omnipaxos.internal.node.apply.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.node.apply.Journal;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What every implementation of {@link ServiceLog} must do. */
@Timeout(60)
public abstract class ServiceLogContract {

    private final Journal application = new Journal(Services.APPLICATION, 1);
    private final Journal service = new Journal(5, 2);
    private final Services services = new Services(application, List.of(service), null);

    /** Opens an empty log that accepts commands. */
    protected abstract ServiceLog open(Services toRun);

    /** Begins a leadership, and returns work admitted under it. */
    protected abstract Admission lead();

    /** Builds the state anew from what the log has stored. */
    protected abstract ServiceLog reload();

    protected abstract void close();

    @AfterEach
    void closeLog() {
        close();
    }

    @Test
    void routesCommandsToTheirService() {
        ServiceLog log = open(services);

        Committed first = log.append(service.id(), bytes("s")).join();
        Committed second = log.append(application.id(), bytes("a")).join();

        assertThat(first.result()).isEqualTo(bytes("s"));
        assertThat(second.result()).isEqualTo(bytes("a"));
        assertThat(log.readBarrier().join())
                .isGreaterThanOrEqualTo(second.index())
                .isGreaterThan(first.index());
    }

    @Test
    void appliesConcurrentCommandsOnceInIndexOrder() {
        ServiceLog log = open(services);
        Map<Long, String> byIndex = new ConcurrentSkipListMap<>();

        IntStream.range(0, 100)
                .parallel()
                .mapToObj(number -> number + ",")
                .map(text -> log.append(service.id(), bytes(text)).thenAccept(done -> byIndex.put(done.index(), text)))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(byIndex).hasSize(100);
        assertThat(service.text()).isEqualTo(String.join("", byIndex.values()));
    }

    @Test
    @SuppressWarnings("try")
    void fencesCommandsOfAnEarlierLeadership() {
        ServiceLog log = open(services);
        try (Admission work = lead()) {
            try (Admission.Scope scope = work.bind()) {
                log.append(service.id(), bytes("current")).join();
            }
            lead().close();
            try (Admission.Scope scope = work.bind()) {
                assertThat(outcome(log.append(service.id(), bytes("stale"))))
                        .isEqualTo(AppendException.Outcome.STALE_TOKEN);
            }
            assertThat(service.lastToken()).isEqualTo(work.fencingToken());
        }
        assertThat(service.text()).isEqualTo("current");
    }

    @Test
    void snapshotHoldsEveryServiceAndTheLevel() {
        ServiceLog log = open(services);
        log.append(application.id(), bytes("a")).join();
        long index = log.append(service.id(), bytes("s")).join().index();

        assertThat(log.snapshot().join()).isGreaterThanOrEqualTo(index);
        application.start();
        service.start();
        ServiceLog reloaded = reload();
        reloaded.readBarrier().join();

        assertThat(application.text()).isEqualTo("a");
        assertThat(service.text()).isEqualTo("s");
    }

    @Test
    void dependentActionsMayWaitForTheLog() {
        ServiceLog log = open(services);

        log.append(service.id(), bytes("1"))
                .thenRun(() -> log.append(service.id(), bytes("2")).join())
                .join();

        assertThat(service.text()).isEqualTo("12");
    }

    @Test
    void refusesCallsWhenClosed() {
        ServiceLog log = open(services);
        close();

        assertThat(outcome(log.append(service.id(), bytes("s")))).isEqualTo(AppendException.Outcome.NO_LEADER);
        assertThat(outcome(log.readBarrier())).isEqualTo(AppendException.Outcome.NO_LEADER);
    }

    public static AppendException.Outcome outcome(CompletableFuture<?> call) {
        return call.handle((result, failure) -> failure instanceof AppendException refused ? refused.outcome() : null)
                .join();
    }
}
