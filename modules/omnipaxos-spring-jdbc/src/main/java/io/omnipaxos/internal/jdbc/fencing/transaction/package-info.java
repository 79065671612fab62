/** Follows the transactions of Spring's managers, and verifies their grants before the commit. Begin with {@code ManagerListener}. */
@NullMarked
package io.omnipaxos.internal.jdbc.fencing.transaction;

import org.jspecify.annotations.NullMarked;
