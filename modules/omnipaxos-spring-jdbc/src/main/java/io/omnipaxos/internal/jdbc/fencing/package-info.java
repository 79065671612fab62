/**
 * Fenced transactions. {@link io.omnipaxos.internal.jdbc.fencing.protocol.FenceProtocol} has the rules, and
 * {@link io.omnipaxos.internal.jdbc.fencing.Fencing} is the entry point, which also loads without Spring JDBC.
 *
 * <h2>Format 1 of the table</h2>
 *
 * <p>Later releases keep reading and writing these columns:
 *
 * <ul>
 *   <li>{@code resource_id}, the first part of the key: the SHA-256 of {@code <cluster-id>:<kind>:<name>} in UTF-16BE,
 *       as lower-case hexadecimal.
 *   <li>{@code scheduled_time}, the second part: for a job, a time whose transaction has committed, in epoch
 *       milliseconds; otherwise 0. A value below -2<sup>62</sup> marks the beginning of a run's transaction on H2, which deletes it
 *       before its commit.
 *   <li>{@code cluster_id}: the value of {@code omnipaxos.cluster-id}. Tests append {@code .test}, and a single node with in-memory
 *       storage appends {@code .memory} in all rows but its times.
 *   <li>{@code resource_kind}: {@code leader}, {@code name}, {@code lock}, {@code job} or {@code owner}. The last is the
 *       application that has the default cluster id: its key has an empty name, and its token is 0.
 *   <li>{@code resource_name}: the name, key, job or application, and empty for the leader. It has up to 255
 *       characters, with Java's Unicode escapes for all but printable ASCII.
 *   <li>{@code token}: the token of the latest holder that has begun a transaction; for a time, that of its run.
 *   <li>{@code incarnation}: a random number that is drawn whenever the row is written; 0 for a time.
 * </ul>
 *
 * <p>There is a row for the leader, each name, each job and each lock in use, and one for each run that a job's record
 * still lists, usually eleven; {@link io.omnipaxos.internal.jdbc.fencing.protocol.StoredTimes} has the rule. A job's row fences its earlier runs when it moves to another leadership. A key has only
 * the row of its name and those of its runs, which are deleted with its record; behind a routing data source, only in
 * the default database.
 *
 * <p>A lock's row is usually deleted when its method ends. It stays after a crash, after the rollback of a transaction
 * that the method has joined, and if the method selects its tenant itself. Such rows are deleted with a node's first
 * fenced lock and with every 1,024th after that, in the database of that lock.
 *
 * <h2>Cost</h2>
 *
 * <p>Each transaction takes one query within it, and one before it unless this process has already checked the leadership's mark. A new
 * leader adds an update, and each lock without a {@linkplain io.omnipaxos.internal.jdbc.fencing.protocol.TicketFence ticket} an insert and a
 * delete. A job doubles the two queries, because it also checks a row of its own, and adds two queries, an insert
 * and a delete for each run. On PostgreSQL, a run has two more queries for the server's settings and for
 * {@linkplain io.omnipaxos.internal.jdbc.fencing.protocol.RowAddresses serializable transactions}, and five more statements if it is one. Each
 * of its transactions also sets and restores its {@linkplain io.omnipaxos.internal.jdbc.fencing.eviction.SessionNames name}. On MariaDB and MySQL, a
 * run has three more statements to {@linkplain io.omnipaxos.internal.jdbc.fencing.transaction.RollbackWatch detect a rollback}, and on H2 two.
 *
 * <p>On MariaDB and MySQL, each transaction also takes and releases its {@linkplain io.omnipaxos.internal.jdbc.fencing.eviction.SessionTags tags},
 * in two statements that touch no table. On PostgreSQL, the idle timeout is part of the verification and costs nothing. Replacing a
 * former holder's mark takes one more query, and for a job two.
 *
 * <h2>Limits on waiting</h2>
 *
 * <p>A statement times out after 10 s, within the application's transaction after 30 s, and in a clean-up after 1 s. Its connection is
 * given up 2 s later. A raise or sweep does not write a locked row: the sweep passes over it, and the raise
 * {@linkplain io.omnipaxos.internal.jdbc.fencing.eviction.LockedRows waits without a connection}.
 *
 * <p>A holder that falls silent between its verification and its commit keeps the row locked. PostgreSQL then ends the session after
 * 10 s. On MariaDB and MySQL, the successor ends the sessions with a tag of the mark that it has to replace. Either is a rollback, so
 * the rules of the protocol are not affected.
 *
 * <h2>The end of a grant</h2>
 *
 * <p>{@link io.omnipaxos.internal.jdbc.fencing.eviction.OpenTransactions} aborts the transactions of a grant that has ended, or that stays
 * {@linkplain io.omnipaxos.internal.jdbc.fencing.Suspensions suspended}. It costs a transaction no statement.
 *
 * <h2>Checks</h2>
 *
 * <p>The table and its primary key are checked at startup, after Flyway and Liquibase, if a method is fenced strictly, or if its code
 * shows a transaction or a write. Other databases, such as those of a routing data source, are checked at
 * their first use. Tokens of a deleted log refuse all transactions, but with in-memory storage and in the test kit, the holder
 * replaces them itself.
 */
@NullMarked
package io.omnipaxos.internal.jdbc.fencing;

import org.jspecify.annotations.NullMarked;
