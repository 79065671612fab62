package io.omnipaxos.internal.spring.binding;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.Environment;

/**
 * Makes values mean the same wherever they come from: an empty one is as if it was not set, blanks around one are left
 * out, and a variable that Kubernetes sets hides nothing. So one file serves where variables are set and where not.
 */
public final class BoundValues implements ConfigurationPropertiesBindHandlerAdvisor {

    private static final Logger LOGGER = LoggerFactory.getLogger(BoundValues.class);

    private static final ConfigurationPropertyName OMNIPAXOS = ConfigurationPropertyName.of("omnipaxos");
    private static final ConfigurationPropertyName PEERS = ConfigurationPropertyName.of("omnipaxos.peers");

    /** Each blank in a secret counts, as it always did: nodes of different versions must agree. */
    private static final Set<ConfigurationPropertyName> SECRETS = Set.of(
            ConfigurationPropertyName.of("omnipaxos.transport.shared-secret"),
            ConfigurationPropertyName.of("omnipaxos.transport.shared-secret-previous"));

    /** A node may have its data in a directory whose name ends in a blank. */
    private static final ConfigurationPropertyName DIRECTORY =
            ConfigurationPropertyName.of("omnipaxos.storage.directory");

    private static final Pattern QUOTED = Pattern.compile("([\"']).*\\1");

    private final Environment environment;

    public BoundValues(Environment environment) {
        this.environment = environment;
    }

    @Override
    public BindHandler apply(BindHandler handler) {
        return new AbstractBindHandler(handler) {

            @Override
            public @Nullable Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                if (!OMNIPAXOS.isAncestorOf(name)) {
                    return super.onSuccess(name, target, context, result);
                }

                MissingUnits.check(name, result, environment);
                Object value = result instanceof String text ? valueOf(name, text) : result;
                return value == null ? null : super.onSuccess(name, target, context, value);
            }

            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                    throws Exception {
                if (!OMNIPAXOS.isAncestorOf(name) || !(error instanceof ConversionException)) {
                    return super.onFailure(name, target, context, error);
                }
                if (isEmpty(name, context)) {
                    return known(name, target, context, null);
                }
                try {
                    Object value =
                            PropertyBinder.of(environment).bind(name, target).orElse(null);
                    MissingUnits.check(name, value, environment);
                    return known(name, target, context, value);
                } catch (BindException sameFault) {
                    // What the application wrote is told, not what was left of it.
                    return super.onFailure(name, target, context, error);
                }
            }

            @Override
            public void onFinish(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                    throws Exception {
                ConfigurationProperty property = context.getConfigurationProperty();
                if (result == null
                        && OMNIPAXOS.isAncestorOf(name)
                        && property != null
                        && property.getName().equals(name)) {
                    known(name, target, context, null);
                }
                super.onFinish(name, target, context, result);
            }

            // Without it the name would be one that no property has.
            private @Nullable Object known(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object value) {
                Object _ = super.onSuccess(name, target, context, value == null ? "" : value);
                return value;
            }
        };
    }

    /** Also of a group whose properties are all commented out. */
    private boolean isEmpty(ConfigurationPropertyName name, BindContext context) {
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                String value = environment.resolvePlaceholders(String.valueOf(property.getValue()));
                return PropertyText.strip(value).isEmpty();
            }
        }
        return false;
    }

    /** What one file takes for a part of a secret is none in another. */
    private static void warnOf(ConfigurationPropertyName name, String secret, String stripped) {
        String doubtful = !stripped.equals(secret)
                ? "begins or ends with whitespace or a line break"
                : QUOTED.matcher(secret).matches()
                        ? "begins and ends with a quote"
                        : secret.contains(" #") ? "has what looks like a comment" : null;
        if (doubtful != null) {
            LOGGER.warn(
                    "{} {}, which is treated as part of the secret: nodes whose secret lacks it are rejected",
                    name,
                    doubtful);
        }
    }

    private static @Nullable String valueOf(ConfigurationPropertyName name, String text) {
        String stripped = PropertyText.strip(text);
        if (PEERS.isAncestorOf(name)) {
            // The key alone says that there may be a peer.
            return stripped;
        }
        if (stripped.isEmpty()) {
            return null;
        }
        if (SECRETS.contains(name)) {
            warnOf(name, text, stripped);
        }
        return SECRETS.contains(name) || DIRECTORY.equals(name) ? text : stripped;
    }
}
