package io.omnipaxos.internal.autoconfigure.diagnostics;

import io.omnipaxos.internal.autoconfigure.validation.KnownProperties;
import io.omnipaxos.internal.autoconfigure.validation.PropertyNames;
import io.omnipaxos.internal.spring.binding.PropertyText;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationErrors;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.convert.ConversionException;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Shows what is wrong with properties: their names and values as they were written, where that was, and what to write
 * instead. Ahead of Spring Boot's analyzers, which show fields and their Java values.
 */
public final class PropertiesFailureAnalyzer extends AbstractFailureAnalyzer<ConfigurationPropertiesBindException>
        implements Ordered {

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, ConfigurationPropertiesBindException cause) {
        if (cause.getBeanType() != OmniPaxosConfig.class) {
            return null;
        }
        List<String> faults = faults(cause);
        return faults.isEmpty()
                ? null
                : new FailureAnalysis(
                        "OmniPaxos cannot start with these properties:\n\n" + String.join("\n\n", faults),
                        "Correct the properties listed above in the application's configuration.",
                        cause);
    }

    private List<String> faults(ConfigurationPropertiesBindException failure) {
        BindValidationException invalid = findCause(failure, BindValidationException.class);
        if (invalid != null) {
            ValidationErrors errors = invalid.getValidationErrors();
            return errors.getAllErrors().stream()
                    .map(error -> rejected(error, errors))
                    .toList();
        }
        UnboundConfigurationPropertiesException unknown =
                findCause(failure, UnboundConfigurationPropertiesException.class);
        if (unknown != null) {
            return unknown.getUnboundProperties().stream()
                    .map(PropertiesFailureAnalyzer::unknown)
                    .toList();
        }
        BindException unreadable = findCause(failure, BindException.class);
        return unreadable == null ? List.of() : List.of(unreadable(innermost(unreadable)));
    }

    private static String rejected(ObjectError error, ValidationErrors errors) {
        if (!(error instanceof FieldError field)) {
            return PropertyNames.PREFIX + " " + error.getDefaultMessage();
        }
        String name = PropertyNames.ofField(field.getField());
        ConfigurationProperty written = written(errors, property -> property.equals(name));
        Object value = written == null ? null : field.getRejectedValue();
        if (written == null) {
            // The fault of a group: its first property shows where it is.
            written = written(errors, property -> property.startsWith(name + "."));
        }
        return describe(name, value, written, String.valueOf(field.getDefaultMessage()));
    }

    private static @Nullable ConfigurationProperty written(ValidationErrors errors, Predicate<String> name) {
        return errors.getBoundProperties().stream()
                .filter(property -> name.test(PropertyNames.ofName(property.getName())))
                .findFirst()
                .orElse(null);
    }

    private static String unknown(ConfigurationProperty property) {
        String name = property.getName().toString();
        String advice = new KnownProperties(OmniPaxosConfig.class)
                .recognize(name)
                .filter(match -> !match.prefix().isEmpty())
                .map(match -> "it is called " + match.name())
                .or(() -> PropertyNames.corrected(OmniPaxosConfig.class, property.getName())
                        .map(closest -> "did you mean " + closest + "?"))
                .orElseGet(() -> PropertyNames.choice(OmniPaxosConfig.class, property.getName()));
        return describe(name, property.getValue(), property, "is not an OmniPaxos property; " + advice);
    }

    private static String unreadable(BindException failure) {
        ConfigurationProperty property = failure.getProperty();
        return describe(
                PropertyNames.ofName(failure.getName()),
                property == null ? null : property.getValue(),
                property,
                reason(failure));
    }

    /** The outer ones name groups. */
    private static BindException innermost(BindException outer) {
        BindException innermost = outer;
        for (Throwable cause = outer; cause != null; cause = cause.getCause()) {
            innermost = cause instanceof BindException inner ? inner : innermost;
        }
        return innermost;
    }

    private static String reason(BindException failure) {
        Throwable cause = failure.getCause();
        if (!(cause instanceof ConversionException)) {
            return cause == null ? "cannot be read" : String.valueOf(cause.getMessage());
        }
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(
                failure.getTarget().getType().resolve(Object.class));
        if (type == Duration.class) {
            return "is not a duration; write for example 500ms or 10s";
        }
        if (type == DataSize.class) {
            return "is not a size; write for example 64KB or 1MB";
        }
        if (type == Boolean.class) {
            return "is neither true nor false";
        }
        if (type.isEnum()) {
            return "is not one of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(PropertyText::of)
                            .collect(Collectors.joining(", "));
        }
        if (failure.getName().toString().endsWith("-tick-timeout")) {
            return "is a number of ticks, not a duration; divide the time by omnipaxos.tick-interval. With its default of 50ms, write 10 for 500ms";
        }
        if (Number.class.isAssignableFrom(type)) {
            return "is not a whole number, or is too large; write digits only";
        }
        if (Map.class.isAssignableFrom(type)) {
            return "has one value, but each peer needs its own: write the URL of each node after its pid, as in "
                    + "omnipaxos.peers.2=http://10.0.0.2:8080";
        }
        return type.isRecord()
                ? "has no value itself; below it there are " + String.join(", ", PropertyNames.names(type))
                : "cannot be read: " + cause.getMessage();
    }

    private static String describe(
            String name, @Nullable Object value, @Nullable ConfigurationProperty written, String reason) {
        StringBuilder text = new StringBuilder("    Property: ").append(name);
        if (value != null && !value.equals("") && !PropertyNames.isSecret(name)) {
            text.append("\n    Value: \"").append(PropertyText.of(value)).append('"');
        }
        if (written != null && written.getOrigin() != null) {
            text.append("\n    Origin: ").append(written.getOrigin());
        }
        return text.append("\n    Reason: ").append(reason).toString();
    }
}
