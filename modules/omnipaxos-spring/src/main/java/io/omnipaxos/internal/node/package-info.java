/**
 * The node within an application context: when it starts and ends, and when it returns the leadership to a preferred node.
 */
@NullMarked
package io.omnipaxos.internal.node;

import org.jspecify.annotations.NullMarked;
