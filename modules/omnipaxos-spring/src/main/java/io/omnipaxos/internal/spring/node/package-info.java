/** The node within an application context: when it starts and ends. */
@NullMarked
package io.omnipaxos.internal.spring.node;

import org.jspecify.annotations.NullMarked;
