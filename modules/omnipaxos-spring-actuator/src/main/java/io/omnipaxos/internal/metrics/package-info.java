/** The meters of jobs. */
@NullMarked
package io.omnipaxos.internal.metrics;

import org.jspecify.annotations.NullMarked;
