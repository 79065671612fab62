/**
 * The tables of database mode, through Spring JDBC. One statement must read one consistent state. Beyond that, this
 * package assumes little of servers, drivers and pools:
 *
 * <ul>
 *   <li>On PostgreSQL, each write raises a lower {@code synchronous_commit} to {@code on}. It fails if it times out or the server warns
 *       of a cancelled wait for the standby, regardless of {@code client_min_messages}.
 *   <li>Any isolation level works. Read uncommitted is raised to read committed, and a statement that lost a race is
 *       repeated at once.
 *   <li>Auto-commit and MySQL's lock wait timeouts are set on the connection, and reset when it is returned. A
 *       transaction that was left open despite auto-commit is rolled back.
 *   <li>At a timeout, the replica stops waiting, cancels the statement, which takes at most half a second, and aborts
 *       the connection if the statement still runs. A connection is evicted after an error or two timeouts in a row.
 *       Connection attempts that hang slow further ones down to one per three timeouts, up to 256.
 *   <li>{@code sql_select_limit} is overridden, and a truncated result counts as a failed statement.
 *   <li>A pool need not reset the schema or the read-only state, or detect a demoted primary. Statements name the
 *       schema; other contents in those tables count as lost commits, and their sessions receive no requests.
 * </ul>
 */
@NullMarked
package io.omnipaxos.internal.jdbc.log;

import org.jspecify.annotations.NullMarked;
