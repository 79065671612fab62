/**
 * Epoch voting: the simplest election with votes.
 */
@NullMarked
package io.omnipaxos.election.epoch;

import org.jspecify.annotations.NullMarked;
