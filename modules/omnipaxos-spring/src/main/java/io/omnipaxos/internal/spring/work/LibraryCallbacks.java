package io.omnipaxos.internal.spring.work;

import org.jspecify.annotations.Nullable;

/** An object of the library that receives callbacks on behalf of the application's beans. Its {@code toString()} names those beans. */
public interface LibraryCallbacks {

    /** Returns the name that replaces the one in its annotations, or an empty one for the cluster's leadership. */
    String leadershipName();

    /** Returns the bean whose start has failed, or null. */
    default @Nullable String failedBean() {
        return null;
    }
}
