package io.omnipaxos.spring.state;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializer;
import tools.jackson.databind.deser.impl.SetterlessProperty;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Reads final fields, and collections that have only a getter. By default, Jackson 3 writes both, and silently skips them when it reads.
 *
 * <p>Jackson's own features would also overwrite or duplicate what a class derives from its other properties. So these properties are read
 * last, and only if the object does not return their stored values by then.
 */
final class PropertiesWithoutSetters extends ValueDeserializerModifier {

    private final JsonMapper mapper;

    private PropertiesWithoutSetters(JsonMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns a copy of the mapper that reads such properties. */
    static JsonMapper addTo(JsonMapper mapper) {
        return mapper.rebuild()
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS, MapperFeature.USE_GETTERS_AS_SETTERS)
                .addModule(new SimpleModule().setDeserializerModifier(new PropertiesWithoutSetters(mapper)))
                .build();
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription.Supplier description, BeanDeserializerBuilder builder) {
        for (BeanPropertyDefinition definition : description.get().findProperties()) {
            SettableBeanProperty property = builder.findProperty(definition.getFullName());
            if (property instanceof SetterlessProperty
                    || (property != null
                            && property.getMember() instanceof AnnotatedField field
                            && Modifier.isFinal(field.getModifiers()))) {
                AnnotatedMember accessor = Objects.requireNonNullElse(definition.getAccessor(), property.getMember());
                accessor.fixAccess(true);
                builder.addOrReplaceProperty(new LateProperty(property, accessor), true);
            }
        }
        return builder;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        return deserializer instanceof BeanDeserializer bean
                        && description.get().findProperties().stream()
                                .anyMatch(each -> bean.findProperty(each.getFullName()) instanceof LateProperty)
                ? new Completing(deserializer)
                : deserializer;
    }

    private record Pending(
            LateProperty property,
            Object instance,
            @Nullable Object stored) {}

    /** Restores the late properties of an object before another one can use it, for example as the element of a set. */
    private static final class Completing extends DelegatingDeserializer {

        Completing(ValueDeserializer<?> deserializer) {
            super(deserializer);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
            return new Completing(deserializer);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            Object outer = context.getAttribute(Pending.class);
            List<Pending> pending = new ArrayList<>();
            context.setAttribute(Pending.class, pending);
            Object value = super.deserialize(parser, context);
            context.setAttribute(Pending.class, outer);
            // A getter may depend on final fields.
            pending.sort(Comparator.comparing(each -> !each.property().isField()));
            pending.forEach(each -> each.property().restore(context, each.instance(), each.stored()));
            return value;
        }
    }

    private final class LateProperty extends SettableBeanProperty.Delegating {

        private final AnnotatedMember accessor;

        LateProperty(SettableBeanProperty property, AnnotatedMember accessor) {
            super(property);
            this.accessor = accessor;
        }

        @Override
        protected SettableBeanProperty withDelegate(SettableBeanProperty property) {
            return new LateProperty(property, accessor);
        }

        @Override
        public void deserializeAndSet(JsonParser parser, DeserializationContext context, Object instance) {
            set(context, instance, delegate.deserialize(parser, context));
        }

        @Override
        @SuppressWarnings("unchecked")
        public void set(DeserializationContext context, Object instance, @Nullable Object stored) {
            if (context.getAttribute(Pending.class) instanceof List<?> pending) {
                ((List<Pending>) pending).add(new Pending(this, instance, stored));
            } else {
                restore(context, instance, stored);
            }
        }

        boolean isField() {
            return getMember() instanceof AnnotatedField;
        }

        void restore(DeserializationContext context, Object instance, @Nullable Object stored) {
            if (!returnsAlready(instance, stored) && !fill(getMember().getValue(instance), stored) && isField()) {
                delegate.set(context, instance, stored);
            }
        }

        private boolean returnsAlready(Object instance, @Nullable Object stored) {
            try {
                Object present = accessor.getValue(instance);
                return Objects.equals(present, stored)
                        || mapper.writeValueAsString(present).equals(mapper.writeValueAsString(stored));
            } catch (IllegalArgumentException | JacksonException _) {
                // The getter needs the field.
                return false;
            }
        }

        /** Keeps the type and the comparator of a collection. One that has elements may be shared, or belong to another property. */
        @SuppressWarnings("unchecked")
        private static boolean fill(@Nullable Object present, @Nullable Object stored) {
            try {
                if (present instanceof Collection<?> target
                        && target.isEmpty()
                        && stored instanceof Collection<?> elements) {
                    return ((Collection<Object>) target).addAll(elements);
                }
                if (present instanceof Map<?, ?> target && target.isEmpty() && stored instanceof Map<?, ?> entries) {
                    ((Map<Object, Object>) target).putAll(entries);
                    return true;
                }
                return false;
            } catch (UnsupportedOperationException _) {
                return false;
            }
        }
    }
}
