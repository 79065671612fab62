/**
 * Keeps locks until the Spring transactions that used them have completed.
 */
@NullMarked
package io.omnipaxos.internal.locks;

import org.jspecify.annotations.NullMarked;
