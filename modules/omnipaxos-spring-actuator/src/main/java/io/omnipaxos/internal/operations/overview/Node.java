package io.omnipaxos.internal.operations.overview;

/** A reference to a node. */
@StableJson
record Node(long pid, String name) {}
