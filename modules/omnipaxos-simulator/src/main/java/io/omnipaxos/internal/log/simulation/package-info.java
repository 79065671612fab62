/** A file system in memory that can lose what was not forced to disk. */
@NullMarked
package io.omnipaxos.internal.log.simulation;

import org.jspecify.annotations.NullMarked;
