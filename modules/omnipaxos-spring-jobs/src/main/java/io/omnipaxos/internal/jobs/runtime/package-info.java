/**
 * Drives the machines of a node's jobs: their thread, locks, wake-ups and appends, and the threads of their runs.
 * {@link io.omnipaxos.internal.jobs.runtime.Job} is the place to start reading.
 */
@NullMarked
package io.omnipaxos.internal.jobs.runtime;

import org.jspecify.annotations.NullMarked;
