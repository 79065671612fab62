/** What a node does on every log: threads, pending calls, snapshots, feature levels and shutdown. Not API. */
@NullMarked
package io.omnipaxos.internal.node.runtime;

import org.jspecify.annotations.NullMarked;
