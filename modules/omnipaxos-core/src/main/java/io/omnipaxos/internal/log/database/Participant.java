package io.omnipaxos.internal.log.database;

/**
 * What a replica announces with its session.
 *
 * @param pid identifies the replica to operators; safety does not depend on it
 * @param url where clients reach it, or empty
 * @param version the version of this library
 */
public record Participant(long pid, int priority, String url, String version, int supportedLevel, int allowedLevel) {

    Participant withoutUrl() {
        return new Participant(pid, priority, "", version, supportedLevel, allowedLevel);
    }
}
