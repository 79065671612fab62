/** Returns the cluster's leadership to a stable node with a higher priority. */
@NullMarked
package io.omnipaxos.internal.failback;

import org.jspecify.annotations.NullMarked;
