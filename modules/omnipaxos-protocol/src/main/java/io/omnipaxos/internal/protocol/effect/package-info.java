/** Collects the effects of one step of a replica. */
@NullMarked
package io.omnipaxos.internal.protocol.effect;

import org.jspecify.annotations.NullMarked;
