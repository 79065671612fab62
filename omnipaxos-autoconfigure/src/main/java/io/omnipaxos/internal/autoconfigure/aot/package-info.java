/**
 * Verifies that an AOT-processed application runs with properties that select the beans that it was built with.
 */
@NullMarked
package io.omnipaxos.internal.autoconfigure.aot;

import org.jspecify.annotations.NullMarked;
