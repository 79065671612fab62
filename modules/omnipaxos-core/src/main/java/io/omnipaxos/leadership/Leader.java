package io.omnipaxos.leadership;

import io.omnipaxos.cluster.Ballot;

/**
 * The leader, as far as the local node knows.
 *
 * @param pid the leader's pid, positive
 * @param ballot the ballot it leads with
 */
public record Leader(long pid, Ballot ballot) {}
