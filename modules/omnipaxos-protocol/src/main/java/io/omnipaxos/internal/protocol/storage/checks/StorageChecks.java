package io.omnipaxos.internal.protocol.storage.checks;

/** Finds out whether a storage has a {@code check()} of its own, which may not be thread-safe. */
public final class StorageChecks {

    private StorageChecks() {}

    /** Returns whether the storage inherits {@code check()} from this type; false if reflection cannot tell. */
    public static boolean isInheritedFrom(Class<?> type, Object storage) {
        try {
            return storage.getClass().getMethod("check").getDeclaringClass() == type;
        } catch (NoSuchMethodException | LinkageError nativeImage) {
            return false;
        }
    }
}
