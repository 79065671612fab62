/**
 * Annotations for leader-only work, locks, run-once work and leadership callbacks, and the related application events.
 */
@NullMarked
package io.omnipaxos.spring;

import org.jspecify.annotations.NullMarked;
