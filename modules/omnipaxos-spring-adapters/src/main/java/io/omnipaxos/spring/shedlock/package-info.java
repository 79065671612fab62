/** Fenced locks as a lock provider for ShedLock. */
@NullMarked
package io.omnipaxos.spring.shedlock;

import org.jspecify.annotations.NullMarked;
