/**
 * The slots in which database mode grants uncontended locks, between the log that writes them and the locks that use them. The
 * manual's page on lock slots has the safety argument, whose rules the code cites.
 */
@NullMarked
package io.omnipaxos.internal.slots;

import org.jspecify.annotations.NullMarked;
