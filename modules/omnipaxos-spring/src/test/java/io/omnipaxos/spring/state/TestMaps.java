package io.omnipaxos.spring.state;

import io.omnipaxos.internal.spring.maps.MapLimits;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import tools.jackson.databind.json.JsonMapper;

/** Maps as an application has them, without a node. */
final class TestMaps {

    static final MapLimits LIMITS = new MapLimits(100, 1000, 100_000, 10_000_000);

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private TestMaps() {}

    static ReplicatedMaps of(MapStateMachine machine, JsonMapper mapper) {
        return create(new FakeLog(machine), machine, PATIENCE, mapper, LIMITS, new ManualThreads());
    }

    static ReplicatedMaps of(MapStateMachine machine) {
        return of(machine, new ManualThreads());
    }

    static ReplicatedMaps of(MapStateMachine machine, ExecutorService watchThreads) {
        return create(new FakeLog(machine), machine, PATIENCE, JsonMapper.shared(), LIMITS, watchThreads);
    }

    static ReplicatedMaps on(ReplicatedLog log, MapStateMachine machine, MapLimits limits) {
        return create(log, machine, PATIENCE, JsonMapper.shared(), limits, new ManualThreads());
    }

    static ReplicatedMaps on(ReplicatedLog log, MapStateMachine machine, Duration patience) {
        return create(log, machine, patience, JsonMapper.shared(), LIMITS, new ManualThreads());
    }

    private static ReplicatedMaps create(
            ReplicatedLog log,
            MapStateMachine machine,
            Duration patience,
            JsonMapper mapper,
            MapLimits limits,
            ExecutorService watchThreads) {
        return new ReplicatedMaps(
                log,
                machine,
                patience,
                limits,
                watchThreads,
                mapper,
                () -> !WorkContext.current().isEmpty(),
                limits::maxTotalBytes);
    }
}
