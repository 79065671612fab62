/**
 * A log and sessions in the tables of a shared database. The rules are numbered as in the safety argument of {@code DatabaseReplica},
 * which starts no threads. {@code DatabaseLog} runs it. This package contains no SQL.
 */
@NullMarked
package io.omnipaxos.internal.log.database;

import org.jspecify.annotations.NullMarked;
