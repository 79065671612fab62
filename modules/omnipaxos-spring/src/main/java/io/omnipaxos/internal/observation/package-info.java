/**
 * Observes the calls of exclusive methods, with or without Micrometer.
 */
@NullMarked
package io.omnipaxos.internal.observation;

import org.jspecify.annotations.NullMarked;
