/**
 * Keeps locks until the Spring transactions that used them have completed, and protects their holders from what they have read before.
 */
@NullMarked
package io.omnipaxos.internal.jdbc.locks;

import org.jspecify.annotations.NullMarked;
