/** Which cluster a storage belongs to, and when it may vote. */
@NullMarked
package io.omnipaxos.internal.protocol.identity;

import org.jspecify.annotations.NullMarked;
