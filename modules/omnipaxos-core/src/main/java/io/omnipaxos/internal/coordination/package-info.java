/**
 * Named leaderships and locks as one process uses them: its session, leases, callbacks and waiting calls.
 *
 * <p>The manual's architecture page shows why there is one holder. {@code Coordinator} compares the session table
 * with what the application wants and appends the difference, so lost, late and repeated commands do no harm.
 *
 * <h2>Sessions and requests</h2>
 *
 * <p>A process renews six times per session duration. A slow state machine delays grants but not renewals. One that
 * makes no progress for four election timeouts, or four leases in database mode, stops the renewals, because its
 * process would never see what it is assigned. A restored or recovered cluster contains the sessions of its
 * predecessor. Nobody can renew them, so they expire after one duration.
 *
 * <p>A lock request takes effect at its log entry, which also decides between a timeout and a grant. A request with
 * an unknown outcome is repeated under the same number and keeps its place in the queue. If a lock is granted to a
 * request whose caller has given up, the process releases it.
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
package io.omnipaxos.internal.coordination;

import org.jspecify.annotations.NullMarked;
