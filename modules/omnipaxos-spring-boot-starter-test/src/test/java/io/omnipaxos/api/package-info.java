/**
 * Compares the public API with the released jars.
 */
@NullMarked
package io.omnipaxos.api;

import org.jspecify.annotations.NullMarked;
