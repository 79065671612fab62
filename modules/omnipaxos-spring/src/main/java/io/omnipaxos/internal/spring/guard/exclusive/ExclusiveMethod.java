package io.omnipaxos.internal.spring.guard.exclusive;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.checks.CandidateMethod;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.expression.ExpressionException;
import org.springframework.util.ClassUtils;

/** An exclusive method, with its attributes resolved for one context. Thread-safe. */
public final class ExclusiveMethod {

    private final CandidateMethod candidate;
    private final Exclusive annotation;
    private final Execution execution;
    private final String name;
    private final @Nullable KeyExpression key;
    private final Duration waitFor;

    /** @throws OmniPaxosStartupException if an attribute cannot be used */
    ExclusiveMethod(CandidateMethod candidate, UnaryOperator<String> placeholders) {
        MergedAnnotation<Exclusive> merged = candidate.annotations().get(Exclusive.class);
        Method annotated = merged.getSource() instanceof Method source ? source : candidate.method();
        this.candidate = candidate;
        this.annotation = merged.synthesize();
        this.execution = candidate.execution();
        // The compiler or the JVM numbers classes without a canonical name.
        Class<?> owner = candidate.owner();
        this.name = (owner.getCanonicalName() == null ? annotated.getDeclaringClass() : owner).getName() + "."
                + annotated.getName();
        this.key = annotation.key().isEmpty() ? null : parseKey(annotated, placeholders);
        this.waitFor = parseWaitFor(placeholders);
    }

    private KeyExpression parseKey(Method annotated, UnaryOperator<String> placeholders) {
        try {
            return new KeyExpression(placeholders.apply(annotation.key()), annotated, candidate.method());
        } catch (ExpressionException | IllegalArgumentException | IllegalStateException invalid) {
            throw fault(
                    "key \"" + annotation.key(),
                    invalid,
                    "Use a SpEL expression over the arguments, with text in single quotes: \"'order-' + #id\".");
        }
    }

    private Duration parseWaitFor(UnaryOperator<String> placeholders) {
        try {
            Duration parsed = DurationStyle.detectAndParse(placeholders.apply(annotation.waitFor()));
            if (parsed.isNegative()) {
                throw new IllegalArgumentException("it is negative");
            }
            return parsed;
        } catch (IllegalArgumentException invalid) {
            throw fault(
                    "waitFor \"" + annotation.waitFor(),
                    invalid,
                    "Use a duration such as 500ms or 5s, and define the properties that it refers to.");
        }
    }

    private OmniPaxosStartupException fault(String attribute, RuntimeException cause, String action) {
        return new OmniPaxosStartupException(List.of(new StartupFault(
                "The " + attribute + "\" of @Exclusive method " + candidate.description() + " cannot be used: "
                        + cause.getMessage(),
                action)));
    }

    /** @throws IllegalArgumentException if the arguments give no usable key */
    String key(@Nullable Object[] arguments) {
        try {
            return key == null ? name : key.evaluate(arguments);
        } catch (ExpressionException | IllegalArgumentException unusable) {
            throw unusableKey(unusable);
        }
    }

    IllegalArgumentException unusableKey(RuntimeException cause) {
        return new IllegalArgumentException(
                "The key \"" + (key == null ? name : annotation.key()) + "\" of @Exclusive method " + this
                        + " cannot be used: " + cause.getMessage(),
                cause);
    }

    /** The class and the method. It is the default key, so nodes of different releases must agree on it. */
    String name() {
        return name;
    }

    Duration waitFor() {
        return waitFor;
    }

    Execution execution() {
        return execution;
    }

    boolean skips() {
        return annotation.otherwise() == Exclusive.Otherwise.SKIP;
    }

    @Nullable
    Object resultOfSkip() {
        return candidate.returnsOptional() ? Optional.empty() : null;
    }

    @Override
    public String toString() {
        return ClassUtils.getShortName(candidate.owner()) + "."
                + candidate.method().getName() + "()";
    }
}
