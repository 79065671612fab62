/** Limits the cost of reading many keys, names or locks. Not API. */
@NullMarked
package io.omnipaxos.internal.scan;

import org.jspecify.annotations.NullMarked;
