package io.omnipaxos.spring.binding;

import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/** Warns about values that Spring Boot accepts, but probably reads differently than intended. */
final class MisreadValues {

    private static final Logger LOG = LoggerFactory.getLogger(MisreadValues.class);

    private static final Pattern WITHOUT_UNIT = Pattern.compile("\\+?0*[1-9]\\d*");

    /** A UTF-8 sequence decoded as ISO 8859-1, or the replacement for bytes that could not be decoded. */
    private static final Pattern GARBLED =
            Pattern.compile("[\\xC2-\\xDF][\\x80-\\xBF]|[\\xE0-\\xF4][\\x80-\\xBF]{2}|\\uFFFD");

    private MisreadValues() {}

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
        } else if (value instanceof String text && GARBLED.matcher(text).find()) {
            LOG.warn(
                    "{} appears to be in the wrong encoding and is read as '{}'. Spring Boot reads .properties files as"
                            + " ISO 8859-1: use YAML or Unicode escapes, and a UTF-8 locale for environment variables."
                            + " If you correct a storage location, move the existing data with it",
                    name,
                    name.toString().contains("secret") ? "******" : text);
        }
    }
}
