/** Threads and executors of a node. Not API. */
@NullMarked
package io.omnipaxos.internal.concurrent;

import org.jspecify.annotations.NullMarked;
