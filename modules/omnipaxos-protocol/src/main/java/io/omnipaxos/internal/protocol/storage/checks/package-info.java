/** Finds out which optional methods a storage implements. */
@NullMarked
package io.omnipaxos.internal.protocol.storage.checks;

import org.jspecify.annotations.NullMarked;
