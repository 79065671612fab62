/** Derives the members of an embedded cluster from their number and the host name. */
@NullMarked
package io.omnipaxos.internal.autoconfigure.members;

import org.jspecify.annotations.NullMarked;
