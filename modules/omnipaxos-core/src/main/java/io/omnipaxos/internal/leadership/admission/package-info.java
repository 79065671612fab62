/**
 * Admits leader-only work while a lease is valid, and tracks it until it ends.
 */
@NullMarked
package io.omnipaxos.internal.leadership.admission;

import org.jspecify.annotations.NullMarked;
