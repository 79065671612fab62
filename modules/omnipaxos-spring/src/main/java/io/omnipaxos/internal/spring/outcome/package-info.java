/**
 * Decides how a run of a job, a key or run-once work has ended. {@link io.omnipaxos.internal.spring.outcome.RunFacts} has the
 * rule, and {@link io.omnipaxos.internal.spring.outcome.RunProgress} collects the facts while the work runs.
 */
@NullMarked
package io.omnipaxos.internal.spring.outcome;

import org.jspecify.annotations.NullMarked;
