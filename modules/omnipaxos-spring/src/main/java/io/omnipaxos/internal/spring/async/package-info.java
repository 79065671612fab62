/** Follows work that continues in a coroutine or a Reactor pipeline. Not API. */
@NullMarked
package io.omnipaxos.internal.spring.async;

import org.jspecify.annotations.NullMarked;
