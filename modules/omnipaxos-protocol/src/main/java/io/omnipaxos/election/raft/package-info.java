/**
 * The election of Raft: terms, random waits, and votes for logs that are up to date.
 */
@NullMarked
package io.omnipaxos.election.raft;

import org.jspecify.annotations.NullMarked;
