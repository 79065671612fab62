/** The size limits of the replicated maps. */
@NullMarked
package io.omnipaxos.internal.maps;

import org.jspecify.annotations.NullMarked;
