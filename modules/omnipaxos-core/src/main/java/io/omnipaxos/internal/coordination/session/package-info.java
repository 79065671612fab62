/**
 * The session of one process, whose lease covers all its names and locks.
 *
 * <p>A process renews six times per session duration. A slow state machine delays grants but not renewals. One that
 * makes no progress for four election timeouts, or four leases in database mode, stops the renewals, because its
 * process would never see what it is assigned. A restored or recovered cluster contains the sessions of its
 * predecessor. Nobody can renew them, so they expire after one duration.
 */
@NullMarked
package io.omnipaxos.internal.coordination.session;

import org.jspecify.annotations.NullMarked;
