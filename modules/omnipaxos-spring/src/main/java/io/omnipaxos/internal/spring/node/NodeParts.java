package io.omnipaxos.internal.spring.node;

import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;

/**
 * The beans that a node consists of. They and their dependencies are created before the node starts and destroyed after it
 * has ended. Every other bean may use the node, even if Spring knows of no dependency, and is destroyed before that.
 */
public final class NodeParts {

    /** Not a bean, so nothing can depend on it and form a cycle, as a state machine that uses the log would. */
    private static final String END = NodeParts.class.getName() + ".end";

    /** Lazy beans, which a destroy method may be the first to ask for. The context creates no beans at that time. */
    private static final List<String> ENTRY_POINTS = List.of("omniPaxosFencedLocks", "omniPaxosReplicatedMaps");

    /** For a part that another thread is creating. */
    private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(10);

    private final ConfigurableListableBeanFactory beans;
    private final Supplier<List<Class<?>>> types;

    /** @param end ends the node when the context destroys its beans */
    public NodeParts(ConfigurableListableBeanFactory beans, Supplier<List<Class<?>>> types, DisposableBean end) {
        this.beans = beans;
        this.types = types;
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            registry.registerDisposableBean(END, end);
        }
    }

    /**
     * Creates the parts that do not exist yet.
     *
     * @throws AppendException if a part is still being created, and so waits for the caller
     */
    public void create() {
        for (String name : namesOf(types.get())) {
            if (!awaitCreation(name)) {
                throw cycle(name, null);
            }
            try {
                beans.getBean(name);
            } catch (BeansException failure) {
                if (failure.contains(BeanCurrentlyInCreationException.class)) {
                    throw cycle(name, failure);
                }
                throw failure;
            }
            beans.registerDependentBean(name, END);
        }
    }

    /** Returns false if the bean remains in creation. Spring does not tell whether it waits for the calling thread. */
    private boolean awaitCreation(String name) {
        long deadline = System.nanoTime() + CREATION_TIMEOUT.toNanos();
        try {
            while (beans.isCurrentlyInCreation(name) && System.nanoTime() - deadline < 0) {
                Thread.sleep(PAUSE.toMillis());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return !beans.isCurrentlyInCreation(name);
    }

    private static AppendException cycle(String name, @Nullable Throwable cause) {
        AppendException cycle = new AppendException(
                AppendException.Outcome.NO_LEADER,
                "the node cannot start yet because it needs the bean '" + name + "', which is still being created or"
                        + " depends on a bean that is. Move this call to SmartInitializingSingleton or an ApplicationRunner");
        cycle.initCause(cause);
        return cycle;
    }

    /** Fixes the order of destruction. Call it once the context closes, when all users of the node exist. */
    public void orderDestruction() {
        Set<String> parts = withDependencies(types.get());
        for (String name : ENTRY_POINTS) {
            if (beans.containsBeanDefinition(name) && instantiate(name)) {
                collect(name, parts);
            }
        }
        // Dependent beans are destroyed in the order of registration, which must keep Spring's reverse order of
        // creation.
        String[] names = beans.getSingletonNames();
        for (int index = names.length - 1; index >= 0; index--) {
            if (parts.contains(names[index])) {
                beans.registerDependentBean(names[index], END);
            } else if (beans.containsBeanDefinition(names[index])) {
                beans.registerDependentBean(END, names[index]);
            }
        }
    }

    private boolean instantiate(String name) {
        try {
            beans.getBean(name);
            return true;
        } catch (BeansException unusable) {
            // Then no bean has used it, and the shutdown must continue.
            return false;
        }
    }

    /** Returns the names of the beans of these types, and of their direct and indirect dependencies. */
    public Set<String> withDependencies(List<Class<?>> roots) {
        Set<String> found = new LinkedHashSet<>();
        namesOf(roots).forEach(name -> collect(name, found));
        return found;
    }

    private void collect(String name, Set<String> found) {
        if (!name.equals(END) && found.add(name)) {
            Arrays.stream(beans.getDependenciesForBean(name)).forEach(dependency -> collect(dependency, found));
        }
    }

    private List<String> namesOf(List<Class<?>> wanted) {
        return wanted.stream()
                .flatMap(type -> Arrays.stream(beans.getBeanNamesForType(type, false, false)))
                .toList();
    }
}
