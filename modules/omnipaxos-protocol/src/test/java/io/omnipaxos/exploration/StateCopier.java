package io.omnipaxos.exploration;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a graph of objects by reflection, so that a search can branch from a state without help from the production code.
 *
 * <p>Values are shared, and everything else is copied with its aliases and cycles. A type that is neither known to be a value nor
 * known to be copyable is rejected, because sharing it would let one schedule influence another.
 */
final class StateCopier {

    private static final Set<Class<?>> JDK_VALUES = Set.of(
            Boolean.class,
            Integer.class,
            Long.class,
            Double.class,
            String.class,
            UUID.class,
            Duration.class,
            OptionalLong.class);

    /** A record may have these types if their elements are values. It never changes them, which a test of the copies confirms. */
    private static final Set<Class<?>> RECORD_CONTAINERS = Set.of(List.class, Set.class, Map.class, SortedMap.class);

    private static final ClassValue<Strategy> STRATEGIES = new ClassValue<>() {
        @Override
        protected Strategy computeValue(Class<?> type) {
            try {
                return strategyFor(type);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot inspect " + type.getName(), e);
            }
        }
    };

    private interface Strategy {
        Object copy(Object original, StateCopier copier) throws ReflectiveOperationException;
    }

    private static final Strategy SHARE = (original, copier) -> original;

    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>(256);

    private StateCopier() {}

    @SuppressWarnings("unchecked")
    static <T> T copyOf(T original) {
        try {
            return (T) Objects.requireNonNull(new StateCopier().copy(original));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot copy " + original.getClass().getName(), e);
        }
    }

    private @Nullable Object copy(@Nullable Object original) throws ReflectiveOperationException {
        if (original == null) {
            return null;
        }
        Strategy strategy = STRATEGIES.get(original.getClass());
        if (strategy == SHARE) {
            return original;
        }
        Object known = copies.get(original);
        return known != null ? known : strategy.copy(original, this);
    }

    /** Registers a copy before its content is copied, so that cycles end. */
    private <T> T register(Object original, T copy) {
        copies.put(original, copy);
        return copy;
    }

    private static Strategy strategyFor(Class<?> type) throws ReflectiveOperationException {
        if (isValue(type, new HashSet<>())) {
            return SHARE;
        }
        if (type.isArray()) {
            return (original, copier) -> copier.copyArray(original);
        }
        if (type.isRecord()) {
            throw unsupported(type, "the record has a component that may be mutable");
        }
        if (type.getClassLoader() == null) {
            return collectionStrategy(type);
        }
        return type.isHidden() ? lambdaStrategy(type) : fieldStrategy(type);
    }

    private static boolean isValue(Type type, Set<Type> visited) {
        if (!visited.add(type)) {
            return true;
        }
        if (type instanceof ParameterizedType container) {
            return RECORD_CONTAINERS.contains(container.getRawType())
                    && Stream.of(container.getActualTypeArguments()).allMatch(element -> isValue(element, visited));
        }
        if (!(type instanceof Class<?> plain)) {
            return false;
        }
        if (plain.isRecord()) {
            return Stream.of(plain.getRecordComponents())
                    .allMatch(part -> part.getType() == byte[].class || isValue(part.getGenericType(), visited));
        }
        if (plain.isInterface() && plain.isSealed()) {
            return Stream.of(plain.getPermittedSubclasses()).allMatch(permitted -> isValue(permitted, visited));
        }
        return plain.isPrimitive() || Enum.class.isAssignableFrom(plain) || JDK_VALUES.contains(plain);
    }

    private static Strategy collectionStrategy(Class<?> type) {
        if (type == ArrayList.class) {
            return (original, copier) -> copier.fill(original, new ArrayList<>(((List<?>) original).size()));
        }
        if (type == ArrayDeque.class) {
            return (original, copier) -> copier.fill(original, new ArrayDeque<>());
        }
        if (type == TreeSet.class) {
            return (original, copier) -> copier.register(original, ((TreeSet<?>) withValueKeys(original)).clone());
        }
        if (type == HashSet.class || type == LinkedHashSet.class) {
            return (original, copier) -> copier.register(original, ((HashSet<?>) withValueKeys(original)).clone());
        }
        if (type == TreeMap.class) {
            return (original, copier) -> copier.copyValues(original, ((TreeMap<?, ?>) original).clone());
        }
        if (type == HashMap.class || type == LinkedHashMap.class) {
            return (original, copier) -> copier.copyValues(original, ((HashMap<?, ?>) original).clone());
        }
        if (type == List.of().getClass() || type == List.of(0).getClass()) {
            return (original, copier) -> withValueKeys(original);
        }
        throw unsupported(type, "this class of the JDK may be mutable");
    }

    /** The elements of sets and unmodifiable lists, and the keys of maps, are shared. They must therefore be values. */
    private static Object withValueKeys(Object collection) {
        for (Object key : (Collection<?>) collection) {
            if (STRATEGIES.get(key.getClass()) != SHARE) {
                throw unsupported(
                        key.getClass(), "it is mutable, and a key or an element of a set or an unmodifiable list");
            }
        }
        return collection;
    }

    private Object fill(Object original, Collection<@Nullable Object> copy) throws ReflectiveOperationException {
        register(original, copy);
        for (Object element : (Collection<?>) original) {
            copy.add(copy(element));
        }
        return copy;
    }

    @SuppressWarnings("unchecked")
    private Object copyValues(Object original, Object clone) throws ReflectiveOperationException {
        Map<Object, @Nullable Object> copy = register(original, (Map<Object, @Nullable Object>) clone);
        withValueKeys(copy.keySet());
        for (Map.Entry<Object, @Nullable Object> entry : copy.entrySet()) {
            entry.setValue(copy(entry.getValue()));
        }
        return copy;
    }

    private Object copyArray(Object original) throws ReflectiveOperationException {
        int length = Array.getLength(original);
        Object copy = register(original, Array.newInstance(original.getClass().getComponentType(), length));
        System.arraycopy(original, 0, copy, 0, length);
        if (copy instanceof Object[] elements) {
            for (int position = 0; position < length; position++) {
                elements[position] = copy(elements[position]);
            }
        }
        return copy;
    }

    private static Strategy fieldStrategy(Class<?> type) throws ReflectiveOperationException {
        Map<Boolean, List<Field>> fields = Stream.of(fieldsOf(type))
                .collect(Collectors.partitioningBy(field -> isValue(field.getType(), new HashSet<>())));
        Field[] shared = fields.get(true).toArray(Field[]::new);
        Field[] copied = fields.get(false).toArray(Field[]::new);
        Constructor<?> allocator = allocatorOf(type);
        return (original, copier) -> {
            Object copy = copier.register(original, allocator.newInstance());
            for (Field field : shared) {
                field.set(copy, field.get(original));
            }
            for (Field field : copied) {
                field.set(copy, copier.copy(field.get(original)));
            }
            return copy;
        };
    }

    /** The fields of a lambda cannot be set. Its constructor takes the captured values in the order of the fields. */
    private static Strategy lambdaStrategy(Class<?> type) {
        Field[] fields = fieldsOf(type);
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return (original, copier) -> {
            @Nullable Object[] captured = new Object[fields.length];
            for (int position = 0; position < fields.length; position++) {
                captured[position] = copier.copy(fields[position].get(original));
            }
            // A captured object may refer to this lambda, which is then copied already.
            Object known = copier.copies.get(original);
            return known != null ? known : copier.register(original, constructor.newInstance(captured));
        };
    }

    /** Returns the instance fields, made accessible. */
    static Field[] fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; owner != Object.class && owner != Record.class; owner = owner.getSuperclass()) {
            if (owner.getClassLoader() == null) {
                throw unsupported(type, "it inherits state from " + owner.getName());
            }
            Stream.of(owner.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .forEach(fields::add);
        }
        fields.forEach(field -> field.setAccessible(true));
        return fields.toArray(Field[]::new);
    }

    /** Returns a constructor that initializes no field. The JDK offers it to serialization libraries. */
    private static Constructor<?> allocatorOf(Class<?> type) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, Object.class.getConstructor());
    }

    private static UnsupportedOperationException unsupported(Class<?> type, String reason) {
        return new UnsupportedOperationException("Cannot copy " + type.getName() + ": " + reason
                + ". Use another type, or add a strategy to StateCopier.");
    }
}
