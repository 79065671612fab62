package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.call.FencedLeadership;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.leadership.Tenure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The {@link Leaderships} bean. It connects each name to the context's callbacks, events and scope, regardless of how the
 * name is declared. Thread-safe.
 */
public final class ContextLeaderships implements Leaderships, DynamicNames {

    private final Supplier<Leaderships> source;
    private final Supplier<LeadershipCallbacks> callbacks;
    private final Map<String, Leadership> declared = new ConcurrentHashMap<>();

    /** Looks up nothing yet, so that a {@code BeanPostProcessor} may depend on this bean. */
    public ContextLeaderships(Supplier<Leaderships> source, Supplier<LeadershipCallbacks> callbacks) {
        this.source = source;
        this.callbacks = callbacks;
    }

    @Override
    public Leadership get(String name) {
        Leadership known = declared.get(name);
        return known != null ? known : connect(name, source.get(), callbacks.get());
    }

    /** Adding the listener is what declares the name, so it misses no change. */
    private synchronized Leadership connect(String name, Leaderships leaderships, LeadershipCallbacks all) {
        if (!declared.containsKey(name)) {
            leaderships.addListener(name, new Forwarder(name, all));
            // Its work may have to wait for listeners.
            LeadershipCallbacks _ = all.of(name);
        }
        Leadership own = leaderships.get(name);
        return declared.computeIfAbsent(name, _ -> new FencedLeadership(name, () -> own, all::fencing));
    }

    @Override
    public Registration addListener(String name, LeadershipListener listener) {
        get(name);
        return source.get().addListener(name, listener);
    }

    /** Withdraws first, so that a new name is not granted in between. */
    @Override
    public void withdraw(String name) {
        source.get().withdraw(name);
        get(name);
    }

    @Override
    public void reinstate(String name) {
        get(name);
        source.get().reinstate(name);
    }

    @Override
    public Optional<Leadership> find(String name) {
        return source.get().find(name).map(found -> declared.getOrDefault(name, found));
    }

    @Override
    public Optional<Leader> leader(String name) {
        return source.get().leader(name);
    }

    @Override
    public List<NameStatus> status() {
        return source.get().status();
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
        return dynamic().declare(name);
    }

    @Override
    public void undeclare(String name) {
        dynamic().undeclare(name);
    }

    @Override
    public boolean hasCandidates(String name) {
        return dynamic().hasCandidates(name);
    }

    @Override
    public Optional<Leader> holder(String name) {
        return dynamic().holder(name);
    }

    @Override
    public boolean isLive(long token, LongPredicate holders) {
        return dynamic().isLive(token, holders);
    }

    @Override
    public Registration watch(Consumer<String> listener) {
        return dynamic().watch(listener);
    }

    private DynamicNames dynamic() {
        return DynamicNames.of(source.get());
    }

    /** Finds the dispatcher at each call, so that a rejected name leaves none behind. */
    private record Forwarder(String name, LeadershipCallbacks all) implements LeadershipListener {

        @Override
        public void elected(Tenure tenure) {
            all.of(name).elected(tenure);
        }

        @Override
        public void revoked(Tenure tenure, String reason) {
            all.of(name).revoked(tenure, reason);
        }

        @Override
        public void ended(Tenure tenure) {
            all.of(name).ended(tenure);
        }

        @Override
        public void changed(LeaderChange change) {
            all.of(name).changed(change);
        }
    }
}
