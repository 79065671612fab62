package io.omnipaxos.internal.keys;

import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The base of a decorator of ordinary names. It passes on the calls for internal names and for the calling thread's work. */
public abstract class ForwardingNames implements Leaderships, DynamicNames {

    protected final Supplier<Leaderships> source;

    protected ForwardingNames(Supplier<Leaderships> source) {
        this.source = source;
    }

    @Override
    public Optional<Fence> currentFence() {
        return source.get().currentFence();
    }

    @Override
    public Optional<String> currentName() {
        return source.get().currentName();
    }

    @Override
    public Leadership declare(String name) {
        return DynamicNames.of(source.get()).declare(name);
    }

    @Override
    public void undeclare(String name) {
        DynamicNames.of(source.get()).undeclare(name);
    }

    @Override
    public boolean hasCandidates(String name) {
        return DynamicNames.of(source.get()).hasCandidates(name);
    }

    @Override
    public Optional<Leader> holder(String name) {
        return DynamicNames.of(source.get()).holder(name);
    }

    @Override
    public boolean isLive(long token, LongPredicate holders) {
        return DynamicNames.of(source.get()).isLive(token, holders);
    }

    @Override
    public Registration watch(Consumer<String> listener) {
        return DynamicNames.of(source.get()).watch(listener);
    }
}
