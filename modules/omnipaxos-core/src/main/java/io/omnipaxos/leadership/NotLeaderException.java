package io.omnipaxos.leadership;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when leader-only work is rejected because this node is not, or is no longer, the leader. */
public class NotLeaderException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient @Nullable Leader leader;

    /**
     * @param message describes the rejected work and the reason
     * @param leader the current leader, or null if none is known
     */
    public NotLeaderException(String message, @Nullable Leader leader) {
        super(message);
        this.leader = leader;
    }

    /** Returns the current leader, if one is known. */
    public Optional<Leader> leader() {
        return Optional.ofNullable(leader);
    }
}
