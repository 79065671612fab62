/**
 * The table in which database mode keeps its locks. The README of this module has the safety argument, whose rules the code cites.
 */
@NullMarked
package io.omnipaxos.internal.node.tickets;

import org.jspecify.annotations.NullMarked;
