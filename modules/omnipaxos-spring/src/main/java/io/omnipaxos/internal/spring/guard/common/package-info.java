/** What all guards share: which methods they cover, and how a call continues in a publisher or a coroutine. */
@NullMarked
package io.omnipaxos.internal.spring.guard.common;

import org.jspecify.annotations.NullMarked;
