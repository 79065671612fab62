package io.omnipaxos.internal.autoconfigure.members;

import static io.omnipaxos.internal.autoconfigure.members.PeerPatternProperties.CLUSTER_SIZE;
import static io.omnipaxos.internal.autoconfigure.members.PeerPatternProperties.URL_PATTERN;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * The result of a {@link PeerPattern}. It precedes the other sources, so that an empty value hides nothing, and it holds no property
 * that has a value there. A failure is kept until a node is created, because test slices and AOT processing need none.
 */
public final class DerivedProperties extends MapPropertySource {

    /** Also names a singleton, because libraries that decrypt properties replace the sources with wrappers. */
    static final String NAME = "omnipaxosPeerPattern";

    private static final String PROCESSOR = "lifecycleProcessor";

    private final ConfigurableEnvironment environment;
    private @Nullable RuntimeException failure;
    private @Nullable PodStorage storage;
    private boolean isTraining;

    private DerivedProperties(ConfigurableEnvironment environment) {
        super(NAME, new LinkedHashMap<>());
        this.environment = environment;
    }

    /** Does nothing unless an enabled, embedded node uses a pattern. */
    static void addTo(
            ConfigurableApplicationContext context,
            Supplier<String> hostNames,
            Function<String, Optional<Pod>> pods,
            Path volume) {
        ConfigurableEnvironment environment = context.getEnvironment();
        environment.getPropertySources().remove(NAME);
        DerivedProperties properties = new DerivedProperties(environment);
        try {
            if (!properties.isWanted()) {
                return;
            }
            String hostName = hostNames.get();
            new PeerPattern(environment, properties, hostName)
                    .derive(pods.apply(hostName).orElse(null), volume);
        } catch (OmniPaxosStartupException | BindException invalid) {
            properties.failure = invalid;
        }
        environment.getPropertySources().addFirst(properties);
        context.getBeanFactory().registerSingleton(NAME, properties);
        if (properties.failure != null
                && "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"))) {
            properties.deriveForTraining(volume);
        }
    }

    /** A training run exits before its node starts, so placeholders serve as members. A checkpoint would keep them. */
    private void deriveForTraining(Path volume) {
        isTraining = true;
        source.put(URL_PATTERN, "https://127.0.0.{pid}");
        source.put("omnipaxos.pid", "1");
        source.put("omnipaxos.pid-from-hostname", "false");
        new PeerPattern(environment, this, "").derive(null, volume);
    }

    /** Fails if a pattern has not yielded the members, because the node would then lead alone, or if it hides a later property. */
    public static void verify(ApplicationContext context) {
        DerivedProperties derived = in(context);
        if (derived != null && derived.failure != null) {
            // Another lifecycle processor would not exit, but start the node.
            if (derived.isTraining
                    && (!context.containsLocalBean(PROCESSOR)
                            || context.isTypeMatch(PROCESSOR, DefaultLifecycleProcessor.class))) {
                return;
            }
            throw derived.failure;
        }
        if (!(context.getEnvironment() instanceof ConfigurableEnvironment environment)) {
            return;
        }
        if (derived != null) {
            derived.checkHidesNothing();
        } else if (new DerivedProperties(environment).isWanted()) {
            throw tooLate(CLUSTER_SIZE, "no peers were derived from it");
        }
    }

    /** Returns null unless the node is a pod with a pattern. */
    public static @Nullable PodStorage storage(ApplicationContext context) {
        DerivedProperties derived = in(context);
        return derived == null ? null : derived.storage;
    }

    private static @Nullable DerivedProperties in(ApplicationContext context) {
        return context.containsLocalBean(NAME) ? context.getBean(NAME, DerivedProperties.class) : null;
    }

    private void checkHidesNothing() {
        MutablePropertySources others = new MutablePropertySources();
        environment.getPropertySources().stream()
                .filter(other -> !other.getName().equals(NAME)
                        && !ConfigurationPropertySources.isAttachedConfigurationPropertySource(other))
                .forEach(others::addLast);
        DerivedProperties visible = new DerivedProperties(new AbstractEnvironment(others) {});
        ConfigurationPropertySources.attach(visible.environment);
        source.forEach((name, value) -> {
            String late = visible.written(name);
            if (late != null && !late.equals(value)) {
                throw tooLate(name, "it was derived as " + value);
            }
        });
    }

    private static OmniPaxosStartupException tooLate(String name, String consequence) {
        return new OmniPaxosStartupException(
                List.of(
                        new StartupFault(
                                name + " was not known when SpringApplication prepared this context, so " + consequence,
                                "Set it in the application's configuration file or environment instead of a @PropertySource, or list omnipaxos.peers.")));
    }

    void setStorage(PodStorage ofPod) {
        storage = ofPod;
    }

    private boolean isWanted() {
        return (written(CLUSTER_SIZE) != null || written(URL_PATTERN) != null)
                && binder().bind("omnipaxos.enabled", Boolean.class).orElse(true)
                && !"database".equalsIgnoreCase(written("omnipaxos.mode"));
    }

    /** Returns the value that the application has set, or null if it is missing or empty. */
    @Nullable
    String written(String name) {
        return binder().bind(name, String.class)
                .map(value -> value.isEmpty() ? null : value)
                .orElse(null);
    }

    /** Returns a secret with its blanks, which are part of it. */
    @Nullable
    String secret(String name) {
        return written(name) == null
                ? null
                : Binder.get(environment).bind(name, String.class).get();
    }

    void setDefault(String name, Object value) {
        if (written(name) == null) {
            source.put(name, value.toString());
        }
    }

    private Binder binder() {
        return PropertyBinder.of(environment);
    }
}
