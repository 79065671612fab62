/**
 * A log in memory, for tests of applications and services.
 */
@NullMarked
package io.omnipaxos.internal.log.memory;

import org.jspecify.annotations.NullMarked;
