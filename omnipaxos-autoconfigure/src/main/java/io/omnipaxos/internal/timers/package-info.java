/** Tells the calls of Spring's timers from direct calls of a scheduled method. */
@NullMarked
package io.omnipaxos.internal.timers;

import org.jspecify.annotations.NullMarked;
