/**
 * The slots in which database mode grants uncontended locks, between the log that writes them and the locks that use them. The
 * README of this module has the safety argument, whose rules the code cites.
 */
@NullMarked
package io.omnipaxos.internal.slots;

import org.jspecify.annotations.NullMarked;
