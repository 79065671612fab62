/**
 * Micrometer observations, which produce timers and traces, for appends, callbacks, handovers and exclusive calls.
 * Micrometer is optional: {@link io.omnipaxos.spring.observation.Activities} does not depend on it.
 */
@NullMarked
package io.omnipaxos.spring.observation;

import org.jspecify.annotations.NullMarked;
