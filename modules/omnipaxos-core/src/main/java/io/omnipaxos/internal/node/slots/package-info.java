/**
 * The slots in which releases 0.5.0 to 0.10.0 hold locks. This release takes none. It waits for their holders until the cluster uses
 * tickets.
 */
@NullMarked
package io.omnipaxos.internal.node.slots;

import org.jspecify.annotations.NullMarked;
