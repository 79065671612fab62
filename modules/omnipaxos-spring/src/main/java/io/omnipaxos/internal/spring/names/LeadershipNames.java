package io.omnipaxos.internal.spring.names;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Resolves the {@code name} attributes of annotations with the placeholders of one context. Thread-safe. */
public final class LeadershipNames {

    private final ConfigurableBeanFactory beanFactory;
    private final Supplier<Leaderships> leaderships;
    private final Map<String, String> resolved = new ConcurrentHashMap<>();

    /** Creates a resolver. It looks up no bean until a name is used. */
    public LeadershipNames(ConfigurableBeanFactory beanFactory) {
        this.beanFactory = beanFactory;
        this.leaderships = SingletonSupplier.of(() -> beanFactory.getBean(Leaderships.class));
    }

    /**
     * Returns the name that an attribute stands for, without surrounding whitespace. An empty attribute stays empty.
     *
     * @throws IllegalArgumentException if it does not resolve to a name
     */
    public String resolve(String attribute) {
        return attribute.isEmpty() ? attribute : resolved.computeIfAbsent(attribute, this::resolvePlaceholders);
    }

    private String resolvePlaceholders(String attribute) {
        String name = Objects.toString(beanFactory.resolveEmbeddedValue(attribute), "")
                .strip();
        if (name.contains("${") || name.contains("#{")) {
            throw new IllegalArgumentException("it contains an unresolved placeholder, or an expression");
        }
        // Falling back to the cluster's leader would let this node and the holder of the name work at the same time.
        if (name.isEmpty()) {
            throw new IllegalArgumentException("it resolves to a blank name");
        }
        return name;
    }

    /** Declares the name that a non-empty attribute stands for, and returns its leadership. */
    public Leadership get(String attribute) {
        return leaderships.get().get(resolve(attribute));
    }

    /**
     * Declares the name of an annotation, if it has one.
     *
     * @param location the annotated method, for the message
     * @return what is wrong with the name; empty if it is valid
     */
    public List<StartupFault> declare(String attribute, String location) {
        if (attribute.isEmpty()) {
            return List.of();
        }
        Leaderships declaring = leaderships.get();
        try {
            declaring.get(resolve(attribute));
            return List.of();
        } catch (IllegalArgumentException invalid) {
            return fault(
                    attribute,
                    location,
                    invalid,
                    "Use a name of at most omnipaxos.locks.max-key-length characters, and define the properties that it"
                            + " refers to. Omit the attribute for the cluster's leader.");
        } catch (IllegalStateException tooMany) {
            return fault(attribute, location, tooMany, "Use fewer names, or raise omnipaxos.names.max-names.");
        }
    }

    /**
     * Declares the name of an annotation and returns it.
     *
     * @throws OmniPaxosStartupException if it is invalid
     */
    public String require(String attribute, String location) {
        List<StartupFault> faults = declare(attribute, location);
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults);
        }
        return resolve(attribute);
    }

    private static List<StartupFault> fault(String attribute, String location, RuntimeException cause, String action) {
        return List.of(new StartupFault(
                "The name \"" + attribute + "\" of " + location + " cannot be used: " + cause.getMessage(), action));
    }
}
