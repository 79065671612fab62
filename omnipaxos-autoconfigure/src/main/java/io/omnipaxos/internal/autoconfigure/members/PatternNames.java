package io.omnipaxos.internal.autoconfigure.members;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Keeps the binder from rejecting the {@link PeerPatternProperties}, which share their prefix with a class that accepts no unknown names. */
public final class PatternNames implements ConfigurationPropertiesBindHandlerAdvisor {

    private static final ConfigurationPropertyName OMNIPAXOS = ConfigurationPropertyName.of("omnipaxos");

    @Override
    public BindHandler apply(BindHandler handler) {
        return new AbstractBindHandler(handler) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                if (name.equals(OMNIPAXOS)) {
                    markAsBound(PeerPatternProperties.CLUSTER_SIZE, context);
                    markAsBound(PeerPatternProperties.URL_PATTERN, context);
                }
                return super.onStart(name, target, context);
            }

            private void markAsBound(String name, BindContext context) {
                Object _ =
                        super.onSuccess(ConfigurationPropertyName.of(name), Bindable.of(Boolean.class), context, true);
            }
        };
    }
}
