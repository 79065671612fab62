package io.omnipaxos.spring.test;

import io.omnipaxos.spring.node.Standby;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Accepts the standby of any pid. This node then resigns, but keeps its names and keys, for which it is the only candidate. */
final class TestStandby implements Standby {

    private final long ownPid;
    private final TestLeadership leadership;
    private final ConcurrentNavigableMap<Long, Instant> since = new ConcurrentSkipListMap<>();

    TestStandby(long ownPid, TestLeadership leadership) {
        this.ownPid = ownPid;
        this.leadership = leadership;
    }

    @Override
    public long ownPid() {
        return ownPid;
    }

    @Override
    public CompletableFuture<Boolean> begin(long pid) {
        since.putIfAbsent(pid, Instant.now());
        return pid == ownPid
                ? leadership.resign().thenApply(resigned -> true)
                : CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Void> resume(long pid) {
        since.remove(pid);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<Node> nodes() {
        return since.entrySet().stream()
                .map(node -> new Node(
                        node.getKey(),
                        node.getValue(),
                        node.getKey() != ownPid || leadership.leaseRemaining().isEmpty()))
                .toList();
    }

    void reset() {
        since.clear();
    }
}
