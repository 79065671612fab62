/**
 * Passes the fencing tokens of leader-only work to executors, {@code @Async} methods, Reactor and coroutines.
 */
@NullMarked
package io.omnipaxos.spring.propagation;

import org.jspecify.annotations.NullMarked;
