package io.omnipaxos.internal.service.map;

/** The writes that a map knows. */
public enum MapOperation {
    PUT,
    PUT_IF_ABSENT,
    REPLACE,
    REMOVE
}
