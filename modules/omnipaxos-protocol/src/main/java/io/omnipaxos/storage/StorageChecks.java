package io.omnipaxos.storage;

/** Finds out whether a storage has a {@link Storage#check} of its own, which may not be thread-safe. */
final class StorageChecks {

    private StorageChecks() {}

    /** Returns whether the storage inherits {@code check()} from this type; false if reflection cannot tell. */
    static boolean isInheritedFrom(Class<? extends Storage> type, Storage storage) {
        try {
            return storage.getClass().getMethod("check").getDeclaringClass() == type;
        } catch (NoSuchMethodException | LinkageError nativeImage) {
            return false;
        }
    }
}
