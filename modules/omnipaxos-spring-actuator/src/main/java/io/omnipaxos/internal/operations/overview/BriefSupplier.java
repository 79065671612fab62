package io.omnipaxos.internal.operations.overview;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies a description in full, and offers a brief form whose cost does not grow with the number of jobs, keys or names. */
public record BriefSupplier<T>(Supplier<@Nullable T> full, Supplier<@Nullable T> brief)
        implements Supplier<@Nullable T> {

    @Override
    public @Nullable T get() {
        return full.get();
    }
}
