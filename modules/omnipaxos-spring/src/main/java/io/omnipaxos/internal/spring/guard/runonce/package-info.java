/** The advice that hands a run-once call to its runner. */
@NullMarked
package io.omnipaxos.internal.spring.guard.runonce;

import org.jspecify.annotations.NullMarked;
