package io.omnipaxos.leadership;

/**
 * A named leadership or a lock, with the token under which it was granted.
 *
 * @param name the name of the leadership, or the key of the lock
 * @param token positive; rises with each grant of the same name or key
 */
public record Fence(Kind kind, String name, long token) {

    /** Names and lock keys are separate namespaces. */
    public enum Kind {
        LEADERSHIP,
        LOCK
    }
}
