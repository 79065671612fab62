/**
 * A node for plain Java, with its settings, status and observers. {@link io.omnipaxos.node.OmniPaxosNode} assembles it.
 */
@NullMarked
package io.omnipaxos.node;

import org.jspecify.annotations.NullMarked;
