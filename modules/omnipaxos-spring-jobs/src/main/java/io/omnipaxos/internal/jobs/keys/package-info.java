/**
 * Lists the keys of a keyed job, keeps one job for each, and removes their records.
 *
 * <p>A key has the record {@code job/key}. The record {@code job} has the pause of all keys, and any change of it makes all nodes list
 * them. Only a list younger than half the removal delay may add a schedule to a record, so no list that predates a removal can create
 * the record again.
 */
@NullMarked
package io.omnipaxos.internal.jobs.keys;

import org.jspecify.annotations.NullMarked;
