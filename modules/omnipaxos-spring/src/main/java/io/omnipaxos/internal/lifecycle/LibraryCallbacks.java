package io.omnipaxos.internal.lifecycle;

/** An object of the library that receives callbacks on behalf of the application's beans. Its {@code toString()} names those beans. */
public interface LibraryCallbacks {

    /** Returns the name that replaces the one in its annotations, or an empty one for the cluster's leadership. */
    String leadershipName();
}
