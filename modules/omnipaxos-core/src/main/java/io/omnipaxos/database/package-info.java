/**
 * A log and sessions in the tables of a shared database. The rules are numbered as in the safety argument of
 * {@link io.omnipaxos.database.DatabaseReplica}. This package starts no threads and contains no SQL.
 */
@NullMarked
package io.omnipaxos.database;

import org.jspecify.annotations.NullMarked;
