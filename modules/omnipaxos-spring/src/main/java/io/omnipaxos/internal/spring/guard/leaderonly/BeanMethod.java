package io.omnipaxos.internal.spring.guard.leaderonly;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** A method of one bean. Beans are compared by identity. */
record BeanMethod(@Nullable Object target, Method method) {

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(@Nullable Object other) {
        return other instanceof BeanMethod that && that.target == target && that.method.equals(method);
    }

    @Override
    public int hashCode() {
        return 31 * System.identityHashCode(target) + method.hashCode();
    }
}
