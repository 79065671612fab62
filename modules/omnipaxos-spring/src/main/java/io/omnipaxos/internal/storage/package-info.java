/** Where a node keeps its files. Not part of the public API. */
@NullMarked
package io.omnipaxos.internal.storage;

import org.jspecify.annotations.NullMarked;
