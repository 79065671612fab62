/**
 * One piece of leader work: its admission, its units and how it is stopped. The package {@code admission} uses these types, and
 * the parent package uses both.
 */
@NullMarked
package io.omnipaxos.internal.leadership.work;

import org.jspecify.annotations.NullMarked;
