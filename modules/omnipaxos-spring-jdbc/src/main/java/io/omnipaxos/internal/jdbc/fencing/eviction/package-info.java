/** Ends the transactions of a former holder, whose row locks would keep its successor waiting. */
@NullMarked
package io.omnipaxos.internal.jdbc.fencing.eviction;

import org.jspecify.annotations.NullMarked;
