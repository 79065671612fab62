/** The meters of jobs. */
@NullMarked
package io.omnipaxos.internal.operations.metrics;

import org.jspecify.annotations.NullMarked;
