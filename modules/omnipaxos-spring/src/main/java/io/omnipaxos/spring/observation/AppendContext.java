package io.omnipaxos.spring.observation;

import io.micrometer.observation.Observation;
import io.omnipaxos.node.Committed;
import org.jspecify.annotations.Nullable;

/** The observation context of an append. The outcome is either the context's error or {@link #committed()}. */
public final class AppendContext extends Observation.Context {

    private final int bytes;
    private volatile @Nullable Committed committed;

    /**
     * For the library only.
     *
     * @hidden
     */
    public AppendContext(int bytes) {
        this.bytes = bytes;
    }

    /** The length of the command. */
    public int bytes() {
        return bytes;
    }

    /** Returns the result, or null if the append is pending or has failed. */
    public @Nullable Committed committed() {
        return committed;
    }

    /**
     * For the library only.
     *
     * @hidden
     */
    public void committed(Committed result) {
        committed = result;
    }
}
