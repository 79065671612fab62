package io.omnipaxos.leadership;

import io.omnipaxos.cluster.Ballot;

/**
 * One period during which this node is the leader.
 *
 * @param ballot the ballot with which the node leads
 * @param fencingToken positive, and strictly increasing from one tenure to the next, across nodes and restarts. A
 *     leadership that resumes in the same ballot keeps its token.
 */
public record Tenure(Ballot ballot, long fencingToken) {}
