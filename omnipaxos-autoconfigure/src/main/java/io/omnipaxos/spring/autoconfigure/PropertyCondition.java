package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.AotDetector;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Decides by a property as {@link OmniPaxosConfig} reads it, for which {@code off} is {@code false} and an empty
 * value is none. The annotations of Spring Boot compare its text.
 */
abstract class PropertyCondition<T> extends SpringBootCondition {

    static final String SYNC_INDICATOR = "management.health.omnipaxos-sync.enabled";

    private final String name;
    private final Class<T> type;
    private final Predicate<@Nullable T> matches;

    private PropertyCondition(String name, Class<T> type, Predicate<@Nullable T> matches) {
        this.name = name;
        this.type = type;
        this.matches = matches;
    }

    @Override
    public final ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        T value = value(context.getEnvironment());
        return new ConditionOutcome(
                matches.test(value),
                ConditionMessage.forCondition("Property").because(name + " is " + (value == null ? "not set" : value)));
    }

    /** What cannot be read is as if it was not set: the start fails in words once all properties are bound. */
    private @Nullable T value(Environment environment) {
        if (!environment.containsProperty(name)) {
            // As in most applications, whose start need not wait for a binder.
            return null;
        }
        try {
            return PropertyBinder.of(environment).bind(name, type).orElse(null);
        } catch (BindException unreadable) {
            return null;
        }
    }

    /** An image is built without the variables of its manifest. It includes the beans that these select, which decide at run time. */
    private static boolean isAheadOfTime() {
        return SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING) || AotDetector.useGeneratedArtifacts();
    }

    static final class Enabled extends PropertyCondition<Boolean> {
        Enabled() {
            super("omnipaxos.enabled", Boolean.class, value -> value == null || value);
        }
    }

    static final class Disabled extends PropertyCondition<Boolean> {
        Disabled() {
            super("omnipaxos.enabled", Boolean.class, value -> value != null && !value);
        }
    }

    static final class EmbeddedMode extends PropertyCondition<OmniPaxosConfig.Mode> {

        EmbeddedMode() {
            super("omnipaxos.mode", OmniPaxosConfig.Mode.class, value -> value != OmniPaxosConfig.Mode.DATABASE);
        }
    }

    static final class DatabaseMode extends PropertyCondition<OmniPaxosConfig.Mode> {

        DatabaseMode() {
            super("omnipaxos.mode", OmniPaxosConfig.Mode.class, value -> value == OmniPaxosConfig.Mode.DATABASE);
        }
    }

    static final class NoPortForPeers extends PropertyCondition<Integer> {
        NoPortForPeers() {
            super("omnipaxos.transport.port", Integer.class, value -> value == null || isAheadOfTime());
        }
    }

    static final class StorageInRedis extends PropertyCondition<OmniPaxosConfig.Storage.Type> {
        StorageInRedis() {
            super(
                    "omnipaxos.storage.type",
                    OmniPaxosConfig.Storage.Type.class,
                    value -> value == OmniPaxosConfig.Storage.Type.REDIS);
        }
    }

    static final class FailbackIsEnabled extends PropertyCondition<Duration> {

        FailbackIsEnabled() {
            super("omnipaxos.handover.failback-delay", Duration.class, value -> value != null);
        }
    }

    static final class LeaderIsPublished extends PropertyCondition<Boolean> {
        LeaderIsPublished() {
            super("omnipaxos.redis.publish-leader", Boolean.class, value -> value != null && value);
        }
    }

    static final class SyncIndicatorMayBeEnabled extends PropertyCondition<String> {
        SyncIndicatorMayBeEnabled() {
            super(SYNC_INDICATOR, String.class, value -> "true".equalsIgnoreCase(value) || isAheadOfTime());
        }
    }

    static final class DashboardIsEnabled extends PropertyCondition<Boolean> {
        DashboardIsEnabled() {
            super("omnipaxos.dashboard.enabled", Boolean.class, value -> value != null && value);
        }
    }
}
