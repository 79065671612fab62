package io.omnipaxos.internal.overview;

/** A reference to a node. */
@StableJson
record Node(long pid, String name) {}
