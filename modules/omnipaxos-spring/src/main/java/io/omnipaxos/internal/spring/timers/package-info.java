/** What starts a scheduled method: its timer, a direct call, or a test. */
@NullMarked
package io.omnipaxos.internal.spring.timers;

import org.jspecify.annotations.NullMarked;
