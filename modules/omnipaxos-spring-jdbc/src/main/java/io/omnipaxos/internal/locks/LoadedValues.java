package io.omnipaxos.internal.locks;

import java.util.Arrays;
import java.util.Date;
import java.util.Objects;
import java.util.stream.IntStream;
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
                    .allMatch(index -> isSame(
                            parts[index],
                            one == null ? null : embedded.getPropertyValue(one, index),
                            other == null ? null : embedded.getPropertyValue(other, index)));
        }
        if (type.isCollectionType() || one == null || other == null) {
            return type.isCollectionType() || one == other;
        }
        return type.isEqual(one, other, session.getFactory())
                || (!isCopyable(type)
                        && Objects.deepEquals(
                                type.disassemble(one, session, null), type.disassemble(other, session, null)));
    }

    /** A mutable value cannot be replaced, because the caller may have a reference to it. Dates are not changed in practice. */
    static boolean isCopyable(Type type) {
        return type instanceof ComponentType embedded
                ? Arrays.stream(embedded.getSubtypes()).allMatch(LoadedValues::isCopyable)
                : !type.isCollectionType()
                        && (!type.isMutable() || Date.class.isAssignableFrom(type.getReturnedClass()));
    }

    /** Precedes the update of something that has changed in the database. */
    void requireUpdatable(String name, boolean isUnchangedHere, boolean isCopyable) {
        if (!isUnchangedHere) {
            throw refusal(name, "has changed both here and in the database");
        }
        if (!isCopyable) {
            throw refusal(name, "has changed in the database, but cannot be updated in place");
        }
    }

    RuntimeException refusal(String name, String reason) {
        return new OptimisticLockingFailureException(name + " was loaded before lock '" + key + "' was acquired, and "
                + reason + ". " + EarlierReads.LOCK_FIRST);
    }
}
