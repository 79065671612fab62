/**
 * The replicated state of sessions, and of the names and locks that are assigned to them.
 *
 * <h2>Formats</h2>
 *
 * <p>Numbers are big-endian and have 64 bits unless noted. Counts have 32 bits, flags and constants one byte, and
 * texts the format of {@code DataOutput.writeUTF}. Times are wall-clock milliseconds. They only decide how long a key
 * without a holder stays taken, and show since when a lock is held.
 *
 * <ul>
 *   <li>Command 1, open: owner, attempt, pid, duration in nanoseconds, highest token seen.
 *   <li>Command 2, close: session, time.
 *   <li>Command 3, names: session, count, and for each the name, candidacy (none, last resort, candidate, preferred),
 *       released token, successor's pid, pinned. About 64 KiB at most.
 *   <li>Command 4, lock: action (try, wait, cancel, keep, release), session, request, key, keep until, time.
 *   <li>Command 5, sweep: time.
 *   <li>Command 6, revoke a lock (level 3): key, token, keep until, time.
 *   <li>Command 7, record a lock that is held in a slot (level 4): session, request, key, claim, token, time of the
 *       acquisition, keep until, time, release.
 *   <li>Snapshot section: the byte 1, the highest token, and three counted lists. Sessions have id, owner, attempt,
 *       pid, duration. Names have name, session, token, pinned, candidates (session, candidacy). Locks have key, keep
 *       until, token, the holder's session and request unless the token is 0, waiters (session, request, keep until).
 *   <li>Snapshot section at level 3: the byte 2, and the same. Each lock ends with: revoked, whether it was acquired
 *       at level 3, and if so the token and the time of that acquisition.
 *   <li>Snapshot section at level 4: the byte 3, the same, and the highest lock token. The first token of a lock is
 *       the number with which its holder fences commands.
 * </ul>
 */
@NullMarked
package io.omnipaxos.internal.service.session;

import org.jspecify.annotations.NullMarked;
