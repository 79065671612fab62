/** The advice that runs an {@link io.omnipaxos.spring.Exclusive} call under its lock. */
@NullMarked
package io.omnipaxos.internal.spring.guard.exclusive;

import org.jspecify.annotations.NullMarked;
