package io.omnipaxos.internal.operations.overview;

/** The HTTP status and the body of a read. */
public record Reply(int status, Object body) {

    @StableJson
    record Refusal(String message) {}
}
