package io.omnipaxos.internal.members;

import static io.omnipaxos.internal.members.PeerPatternProperties.CLUSTER_SIZE;
import static io.omnipaxos.internal.members.PeerPatternProperties.URL_PATTERN;

import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.binding.PropertyBinder;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/**
 * The result of a {@link PeerPattern}. It precedes the other sources, so that an empty value hides nothing, and it holds no property
 * that has a value there. A failure is kept until a node is created, because test slices and AOT processing need none.
 */
public final class DerivedProperties extends MapPropertySource {

    private static final String NAME = "omnipaxosPeerPattern";

    private final ConfigurableEnvironment environment;
    private @Nullable RuntimeException failure;

    private DerivedProperties(ConfigurableEnvironment environment) {
        super(NAME, new LinkedHashMap<>());
        this.environment = environment;
    }

    /** Does nothing unless an enabled, embedded node uses a pattern. */
    static void addTo(
            ConfigurableEnvironment environment,
            Supplier<String> hostNames,
            Function<String, Optional<Pod>> pods,
            Path volume) {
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
    }

    /** Fails if a pattern has not yielded the members, because the node would then lead alone. */
    public static void verify(ConfigurableEnvironment environment) {
        if (environment.getPropertySources().get(NAME) instanceof DerivedProperties derived) {
            if (derived.failure != null) {
                throw derived.failure;
            }
        } else if (new DerivedProperties(environment).isWanted()) {
            throw new OmniPaxosStartupException(
                    List.of(
                            new StartupFault(
                                    CLUSTER_SIZE
                                            + " was not known when SpringApplication prepared this context, so no peers were derived from it",
                                    "Set it in the application's configuration file or environment instead of a @PropertySource, or list omnipaxos.peers.")));
        }
    }

    /** Returns the cluster id if it comes from the name of a pod. */
    public static @Nullable String clusterId(Environment environment) {
        return environment instanceof ConfigurableEnvironment configurable
                        && configurable.getPropertySources().get(NAME) instanceof DerivedProperties derived
                ? (String) derived.getProperty(PodStorage.CLUSTER_ID)
                : null;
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
