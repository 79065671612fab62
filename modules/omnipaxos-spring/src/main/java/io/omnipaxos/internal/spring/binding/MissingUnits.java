package io.omnipaxos.internal.spring.binding;

import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/** Warns about a duration or size without a unit, which Spring Boot reads as milliseconds or bytes. */
final class MissingUnits {

    private static final Logger LOG = LoggerFactory.getLogger(MissingUnits.class);

    private static final Pattern WITHOUT_UNIT = Pattern.compile("\\+?0*[1-9]\\d*");

    private MissingUnits() {}

    /** Checks the value that was bound to a property. */
    static void check(ConfigurationPropertyName name, @Nullable Object value, Environment environment) {
        if (value instanceof Duration || value instanceof DataSize) {
            String written = PropertyBinder.of(environment)
                    .bind(name, Bindable.of(Object.class))
                    .map(Object::toString)
                    .orElse("");
            if (WITHOUT_UNIT.matcher(written).matches()) {
                boolean isDuration = value instanceof Duration;
                LOG.warn(
                        "{} has no unit: {} is read as {}. Add a unit, such as {}",
                        name,
                        written,
                        written + (isDuration ? "ms" : "B"),
                        isDuration ? "ms or s" : "KB or MB");
            }
        }
    }
}
