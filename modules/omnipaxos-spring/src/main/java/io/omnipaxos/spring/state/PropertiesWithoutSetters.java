package io.omnipaxos.spring.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.impl.SetterlessProperty;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Reads final fields, and collections that have only a getter. By default, Jackson 3 writes both, and silently skips them when it reads. */
final class PropertiesWithoutSetters extends ValueDeserializerModifier {

    private PropertiesWithoutSetters() {}

    /** Returns a copy of the mapper that reads such properties. */
    static JsonMapper addTo(JsonMapper mapper) {
        return mapper.rebuild()
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS, MapperFeature.USE_GETTERS_AS_SETTERS)
                .addModule(new SimpleModule().setDeserializerModifier(new PropertiesWithoutSetters()))
                .build();
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription.Supplier description, BeanDeserializerBuilder builder) {
        List<SettableBeanProperty> properties = new ArrayList<>();
        builder.getProperties().forEachRemaining(properties::add);
        properties.stream()
                .filter(SetterlessProperty.class::isInstance)
                .forEach(property -> builder.addOrReplaceProperty(new FilledIfEmpty(property), true));
        return builder;
    }

    /** Jackson would add to any collection, which duplicates the elements if a second getter returns it, or if instances share it. */
    private static final class FilledIfEmpty extends SettableBeanProperty.Delegating {

        FilledIfEmpty(SettableBeanProperty property) {
            super(property);
        }

        @Override
        protected SettableBeanProperty withDelegate(SettableBeanProperty property) {
            return new FilledIfEmpty(property);
        }

        @Override
        public void deserializeAndSet(JsonParser parser, DeserializationContext context, Object instance) {
            set(context, instance, delegate.deserialize(parser, context));
        }

        @Override
        @SuppressWarnings("unchecked")
        public void set(DeserializationContext context, Object instance, @Nullable Object stored) {
            Object present = getMember().getValue(instance);
            try {
                if (present instanceof Collection<?> target && target.isEmpty() && stored != null) {
                    ((Collection<Object>) target).addAll((Collection<?>) stored);
                } else if (present instanceof Map<?, ?> target && target.isEmpty() && stored != null) {
                    ((Map<Object, Object>) target).putAll((Map<?, ?>) stored);
                }
            } catch (UnsupportedOperationException _) {
                // A read-only collection is derived from other properties.
            }
        }
    }
}
