package io.omnipaxos.internal.spring.binding;

import java.util.List;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * Reads single properties without what surrounds them: the variables that Kubernetes sets, and blanks around a value,
 * such as the carriage return that a file with Windows line ends leaves in a variable.
 */
public final class PropertyBinder {

    private PropertyBinder() {}

    public static Binder of(Environment environment) {
        PlaceholdersResolver placeholders = new PropertySourcesPlaceholdersResolver(environment);
        List<ConfigurationPropertySource> sources = StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .map(source -> source.filter(name -> !ServiceLinks.contain(source, name)))
                .toList();
        return new Binder(sources, value -> withoutBlanks(placeholders.resolvePlaceholders(value)));
    }

    private static @Nullable Object withoutBlanks(@Nullable Object value) {
        return value instanceof String text ? PropertyText.strip(text) : value;
    }
}
