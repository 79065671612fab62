/**
 * What the node and its stand-in of the test kit need to be available for as long as the beans that use them.
 */
@NullMarked
package io.omnipaxos.internal.node;

import org.jspecify.annotations.NullMarked;
