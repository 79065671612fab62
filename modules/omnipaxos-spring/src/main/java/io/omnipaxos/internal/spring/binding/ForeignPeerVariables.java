package io.omnipaxos.internal.spring.binding;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * Looks at the names of peers before the binder makes them uniform, and skips the variables of Kubernetes among them.
 * Everything else is bound, so that the checks reject what names no peer: a node that missed its peers would be a
 * cluster of one and lead at once, as would all others.
 */
public final class ForeignPeerVariables implements ConfigurationPropertiesBindHandlerAdvisor {

    private static final Logger LOGGER = LoggerFactory.getLogger(ForeignPeerVariables.class);

    private static final ConfigurationPropertyName PEERS = ConfigurationPropertyName.of("omnipaxos.peers");

    /**
     * A key without letters that is no number. The binder leaves out all but letters and digits, and would read
     * {@code -3} and {@code 2,3} as pids.
     */
    private static final Pattern CHANGED_PID =
            Pattern.compile("(?i)^omnipaxos\\.peers\\.(?!\\s*\\[?\\d+]?\\s*$)[^a-z]+$");

    @Override
    public BindHandler apply(BindHandler handler) {
        return new AbstractBindHandler(handler) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                Bindable<T> accepted = super.onStart(name, target, context);
                if (name.equals(PEERS)) {
                    refuseChangedPids(context);
                }
                return PEERS.isAncestorOf(name) && isForeign(name, context) ? null : accepted;
            }

            @Override
            public @Nullable Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                boolean isEmptied = PEERS.isAncestorOf(name) && isEmptied(name, context);
                return super.onSuccess(name, target, context, isEmptied ? "" : result);
            }
        };
    }

    private static void refuseChangedPids(BindContext context) {
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> properties) {
                Arrays.stream(properties.getPropertyNames())
                        .filter(name -> CHANGED_PID.matcher(name).matches())
                        .findFirst()
                        .ifPresent(ForeignPeerVariables::refuse);
            }
        }
    }

    private static void refuse(String propertyName) {
        throw new IllegalArgumentException(
                propertyName + " does not name a peer: a pid is a positive number; write digits only, one property for"
                        + " each peer");
    }

    /**
     * Whether a source with precedence has no peers: {@code omnipaxos.peers=} in a profile takes away those of the other
     * files, as an empty value does for each property. Maps are merged otherwise.
     */
    private static boolean isEmptied(ConfigurationPropertyName name, BindContext context) {
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.getConfigurationProperty(name) != null) {
                return false;
            }
            ConfigurationProperty peers = source.getConfigurationProperty(PEERS);
            if (peers != null && String.valueOf(peers.getValue()).isBlank()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isForeign(ConfigurationPropertyName name, BindContext context) {
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                boolean isForeign = ServiceLinks.contain(source, name);
                if (isForeign) {
                    LOGGER.info("Skipped a variable that Kubernetes sets for a service: {}", property.getOrigin());
                }
                return isForeign;
            }
        }
        return false;
    }
}
