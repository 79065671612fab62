/** Collects the effects of one step of a replica. */
@NullMarked
package io.omnipaxos.internal.effect;

import org.jspecify.annotations.NullMarked;
