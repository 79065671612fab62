package io.omnipaxos.internal.spring.node;

import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.springframework.util.Assert;

/** The names and locks of a disabled node, which never holds any. */
public final class NoCoordination implements Leaderships, DynamicNames {

    private final String reason;
    private final Map<String, Leadership> declared = new ConcurrentSkipListMap<>();

    /** @param reason the message of every refusal */
    public NoCoordination(String reason) {
        this.reason = reason;
    }

    /** Returns locks that refuse every request. */
    public FencedLocks locks() {
        return (key, timeout, keepUntil) -> CompletableFuture.failedFuture(new LockException(
                LockException.Reason.UNAVAILABLE, "Cannot acquire lock '" + key + "': " + reason, null));
    }

    @Override
    public Leadership get(String name) {
        Assert.hasText(name, "The name of a leadership must not be blank");
        return declared.computeIfAbsent(name, added -> new NeverLeader(reason));
    }

    @Override
    public Registration addListener(String name, LeadershipListener listener) {
        get(name);
        return () -> {};
    }

    @Override
    public void withdraw(String name) {
        get(name);
    }

    @Override
    public Optional<Leadership> find(String name) {
        return Optional.ofNullable(declared.get(name));
    }

    @Override
    public Optional<Leader> leader(String name) {
        return Optional.empty();
    }

    @Override
    public List<NameStatus> status() {
        return declared.keySet().stream()
                .map(name -> new NameStatus(name, null, 0, List.of(), true, false, List.of()))
                .toList();
    }

    @Override
    public Leadership declare(String name) {
        return new NeverLeader(reason);
    }

    @Override
    public void undeclare(String name) {}

    @Override
    public boolean hasCandidates(String name) {
        return false;
    }

    @Override
    public Optional<Leader> holder(String name) {
        return Optional.empty();
    }

    @Override
    public boolean isLive(long token, LongPredicate holders) {
        return false;
    }

    @Override
    public Registration watch(Consumer<String> listener) {
        return () -> {};
    }

    @Override
    public Optional<String> currentName() {
        return Optional.empty();
    }

    @Override
    public Optional<Fence> currentFence() {
        return Optional.empty();
    }
}
