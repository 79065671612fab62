/** The two sides of a lease: the leader's grants, and the gate of a follower. */
@NullMarked
package io.omnipaxos.internal.protocol.lease;

import org.jspecify.annotations.NullMarked;
