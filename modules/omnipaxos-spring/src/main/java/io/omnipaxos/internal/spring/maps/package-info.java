/** The size limits of the replicated maps. */
@NullMarked
package io.omnipaxos.internal.spring.maps;

import org.jspecify.annotations.NullMarked;
