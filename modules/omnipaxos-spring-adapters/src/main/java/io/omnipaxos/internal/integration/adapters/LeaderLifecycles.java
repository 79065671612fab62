package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.names.LeadershipResolver;
import io.omnipaxos.internal.spring.node.AbstractLifecycle;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.util.function.SingletonSupplier;

/** Starts, supervises and stops the leader-only components of one application context. Uses no leadership while there are none. */
@Order(Ordered.HIGHEST_PRECEDENCE) // Before event listeners that may throw.
public final class LeaderLifecycles extends AbstractLifecycle
        implements ApplicationListener<ContextStartedEvent>, DisposableBean {

    private final ConfigurableListableBeanFactory beanFactory;
    private final LeadershipResolver leaderships;
    private final LeadershipNames names;
    private final SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor("omnipaxos-lifecycle-");

    /** In the order of their start: the components that work uses come first. */
    private final NavigableMap<Key, LifecycleGroup> groups = new ConcurrentSkipListMap<>(
            Comparator.comparing(Key::usedByWork).reversed().thenComparing(Key::name));

    /** Ends the subscription of each group. Guarded by itself. */
    private final Map<Key, Runnable> subscriptions = new HashMap<>();

    private final ContextStarts contextStarts;

    private volatile List<ComponentProblem.Source> otherSources = List.of();

    /** The context has begun to stop components, which it does in their own phases. */
    private volatile boolean contextStopping;

    /** @param name empty for the unnamed leadership */
    private record Key(String name, boolean usedByWork) {}

    public LeaderLifecycles(
            ConfigurableListableBeanFactory beanFactory, Supplier<Leadership> unnamed, Supplier<Leaderships> named) {
        this.beanFactory = beanFactory;
        this.leaderships = new LeadershipResolver(unnamed, named);
        this.names = new LeadershipNames(beanFactory);
        this.contextStarts = new ContextStarts(beanFactory, () -> contextStopping = true);
    }

    ContextStarts contextStarts() {
        return contextStarts;
    }

    /** Returns the group of a leadership, whose name may contain placeholders. */
    LifecycleGroup group(String name, String description) {
        return group(name, description, false);
    }

    LifecycleGroup group(String name, String description, boolean usedByWork) {
        Key key = new Key(names.require(name, description), usedByWork);
        LifecycleGroup group = groups.computeIfAbsent(key, this::createGroup);
        if (isRunning()) {
            subscribe(key, group);
        }
        return group;
    }

    /** Returns the components, tasks and callbacks that do not follow their leadership. Not meant for applications. */
    public List<ComponentProblem> problems() {
        return Stream.concat(
                        groups.values().stream().flatMap(LifecycleGroup::problems),
                        otherSources.stream().flatMap(ComponentProblem.Source::problems))
                .distinct()
                .toList();
    }

    private LifecycleGroup createGroup(Key key) {
        return new LifecycleGroup(
                key.name(),
                SingletonSupplier.of(() -> leaderships.get(key.name())),
                () -> isRunning() && (key.usedByWork() || !contextStopping),
                executor);
    }

    private void subscribe(Key key, LifecycleGroup group) {
        contextStarts.install();
        // Resolved here, so that no consumer thread looks up a bean.
        Leadership _ = group.leadership();
        synchronized (subscriptions) {
            if (subscriptions.containsKey(key)) {
                return;
            }
            // Registers the callbacks of the group, which is no bean so that other applications have none.
            Object callbacks = key.usedByWork() ? group.usedByWork() : group;
            beanFactory.initializeBean(callbacks, LifecycleGroup.class.getName());
            subscriptions.put(key, () -> beanFactory.destroyBean(callbacks));
        }
    }

    @Override
    public void start() {
        otherSources = beanFactory.getBeanProvider(ComponentProblem.Source.class, false).stream()
                .toList();
        contextStopping = false;
        super.start();
        groups.forEach(this::subscribe);
        groups.values().forEach(LifecycleGroup::reconcile);
    }

    @Override
    public void stop() {
        super.stop();
        groups.descendingMap().values().forEach(LifecycleGroup::reconcile);
    }

    /** Directly before the node becomes a candidate. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE - 1;
    }

    /** Undoes the starts that {@link ContextStarts} cannot prevent. */
    @Override
    public void onApplicationEvent(ContextStartedEvent event) {
        groups.values().forEach(LifecycleGroup::stopIfFollower);
    }

    @Override
    public void destroy() {
        List<Runnable> ends;
        synchronized (subscriptions) {
            ends = new ArrayList<>(subscriptions.values());
        }
        ends.forEach(Runnable::run);
    }
}
