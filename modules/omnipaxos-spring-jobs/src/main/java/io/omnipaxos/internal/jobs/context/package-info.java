/** Finds the scheduled and keyed jobs of an application context. */
@NullMarked
package io.omnipaxos.internal.jobs.context;

import org.jspecify.annotations.NullMarked;
