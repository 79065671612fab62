package io.omnipaxos.internal.jdbc.locks;

import java.sql.Blob;
import java.sql.Clob;
import java.time.Duration;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/** Compares the values that a Hibernate session has loaded before a lock with those of another session. */
record LoadedValues(SessionImplementor session, String key) {

    /** Ignores collections, which are compared by themselves. The class of a JSON column need not implement {@code equals}. */
    @SuppressWarnings("ReferenceEquality")
    boolean isSame(Type type, @Nullable Object one, @Nullable Object other) {
        if (type instanceof ComponentType embedded
                && (one == null || other == null || one.getClass() == other.getClass())) {
            Type[] parts = embedded.getSubtypes();
            return IntStream.range(0, parts.length)
                    .allMatch(index -> isSame(parts[index], part(embedded, one, index), part(embedded, other, index)));
        }
        if (type.isCollectionType() || one == null || other == null || isLocator(one)) {
            return type.isCollectionType() || one == other;
        }
        // A database drops the offset and the nanoseconds of what the session has written.
        if (one instanceof Temporal first && other instanceof Temporal second && first.isSupported(ChronoUnit.NANOS)) {
            return Duration.between(first, second).abs().compareTo(ChronoUnit.MICROS.getDuration()) < 0;
        }
        return type.isEqual(one, other, session.getFactory())
                || (type.isMutable()
                        && !type.isComponentType()
                        && Objects.deepEquals(
                                type.disassemble(one, session, null), type.disassemble(other, session, null)));
    }

    /** Agrees with {@link #isSame}, except for a time that the database has rounded to the next second. */
    int hash(Type type, @Nullable Object value) {
        if (type instanceof ComponentType embedded) {
            Type[] parts = embedded.getSubtypes();
            return IntStream.range(0, parts.length)
                    .map(index -> hash(parts[index], part(embedded, value, index)))
                    .reduce(0, (sum, part) -> 31 * sum + part);
        }
        if (value instanceof Temporal time && time.isSupported(ChronoUnit.NANOS)) {
            return Long.hashCode(time.getLong(
                    time.isSupported(ChronoField.INSTANT_SECONDS)
                            ? ChronoField.INSTANT_SECONDS
                            : ChronoField.SECOND_OF_MINUTE));
        }
        return value == null || type.isCollectionType() || type.isMutable()
                ? 0
                : type.getHashCode(value, session.getFactory());
    }

    private static @Nullable Object part(ComponentType type, @Nullable Object whole, int index) {
        return whole == null ? null : type.getPropertyValue(whole, index);
    }

    static boolean isLocator(@Nullable Object value) {
        return value instanceof Blob || value instanceof Clob;
    }

    /** Hibernate also calls records and dates mutable, but a caller keeps those as it keeps a number. */
    static boolean isMutable(Type type, @Nullable Object value) {
        return type.isMutable()
                && !(value == null || value instanceof Record || value instanceof Date || value instanceof Calendar);
    }

    /** Such an embedded value cannot be replaced, because Hibernate tracks its collection. */
    static boolean hasCollection(Type type) {
        return type instanceof ComponentType embedded
                ? Arrays.stream(embedded.getSubtypes()).anyMatch(LoadedValues::hasCollection)
                : type.isCollectionType();
    }

    /** Precedes the update of something that has changed in the database. */
    void requireUpdatable(String name, boolean isUnchangedHere, boolean isReplaceable) {
        if (!isUnchangedHere) {
            throw refusal(name, "has changed both here and in the database");
        }
        if (!isReplaceable) {
            throw refusal(name, "has changed in the database, but cannot be replaced");
        }
    }

    /** Follows the replacement of values. The caller may still have references to the former ones. */
    void retire(String name, Type type, Stream<?> former) {
        if (type.isMutable()) {
            List<?> objects = former.filter(Objects::nonNull).toList();
            List<Object> copies = objects.stream()
                    .map(each -> type.deepCopy(each, session.getFactory()))
                    .toList();
            retire(
                    name,
                    () -> IntStream.range(0, objects.size())
                            .allMatch(index -> isSame(type, copies.get(index), objects.get(index))));
        }
    }

    /** Fails each flush after a change of an object that has been replaced, because that change would be lost. */
    void retire(String name, BooleanSupplier isUnchanged) {
        session.addEventListeners(new Retired(this, name, isUnchanged));
    }

    @SuppressWarnings("serial")
    private record Retired(LoadedValues values, String name, BooleanSupplier isUnchanged)
            implements SessionEventListener {

        @Override
        public void flushStart() {
            if (!isUnchanged.getAsBoolean()) {
                throw values.refusal(
                        name,
                        "was replaced with its value in the database. The caller has then changed the former object."
                                + " Get it from its entity again under the lock");
            }
        }
    }

    RuntimeException refusal(String name, String reason) {
        return refusal(name, reason, null);
    }

    RuntimeException refusal(String name, String reason, @Nullable Throwable cause) {
        return new OptimisticLockingFailureException(
                name + " was loaded before lock '" + key + "' was acquired, and " + reason + ". "
                        + EarlierReads.LOCK_FIRST,
                cause);
    }
}
