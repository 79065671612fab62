/**
 * The named leaderships of one process.
 *
 * <h2>Placement</h2>
 *
 * <p>The table gives a vacant name to the candidate with the highest precedence: preferred, ordinary, or last resort
 * for an unhealthy node. Among equals it chooses the session with the fewest names. Only a holder rebalances: it
 * releases an idle name if another candidate has a higher precedence, or the same one and at least two names fewer.
 * It counts within the name's group ({@code Holdings}). The table counts all names, so the holder names the
 * successor.
 *
 * <p>The keys of keyed jobs have internal names ({@code DynamicNames}). An undeclared one drains without a timeout,
 * and is forgotten once the table no longer has it for this session. If a late command brings it back, the node
 * withdraws it again. Names are compared with the table 500 at a time, ordinary ones first, so that a renewal never
 * waits for all keys.
 */
@NullMarked
package io.omnipaxos.internal.coordination.names;

import org.jspecify.annotations.NullMarked;
