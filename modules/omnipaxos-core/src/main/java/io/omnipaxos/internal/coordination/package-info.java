/**
 * Named leaderships and locks as one process uses them: its session, leases, callbacks and waiting calls.
 *
 * <p>The manual's architecture page shows why there is one holder. {@code Coordinator} compares the session table
 * with what the application wants and appends the difference, so lost, late and repeated commands do no harm.
 */
@NullMarked
package io.omnipaxos.internal.coordination;

import org.jspecify.annotations.NullMarked;
