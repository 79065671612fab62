/** What a node puts around any storage. */
@NullMarked
package io.omnipaxos.internal.protocol.storage;

import org.jspecify.annotations.NullMarked;
