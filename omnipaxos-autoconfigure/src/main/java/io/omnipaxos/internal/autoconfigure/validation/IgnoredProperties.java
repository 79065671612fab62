package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import java.util.List;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;

/** Reports settings that have no effect in the mode in which the node runs. */
public final class IgnoredProperties {

    private static final Logger LOG = LoggerFactory.getLogger(IgnoredProperties.class);

    private IgnoredProperties() {}

    /** Warns about those of the names below {@code omnipaxos} that have a value, or properties below them. */
    public static void warn(Environment environment, String mode, List<String> names) {
        List<String> set = withValue(environment, names);
        if (!set.isEmpty()) {
            LOG.warn("These settings have no effect with omnipaxos.mode={}: {}", mode, String.join(", ", set));
        }
    }

    /** Returns those of the names that have a value, with their prefix. */
    public static List<String> withValue(Environment environment, List<String> names) {
        Binder binder = PropertyBinder.of(environment);
        return names.stream()
                .map(name -> "omnipaxos." + name)
                .filter(name ->
                        !binder.bind(name, String.class).orElse("").isEmpty() || hasDescendant(environment, name))
                .toList();
    }

    private static boolean hasDescendant(Environment environment, String name) {
        return StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .anyMatch(source -> source.containsDescendantOf(ConfigurationPropertyName.of(name))
                        == ConfigurationPropertyState.PRESENT);
    }
}
