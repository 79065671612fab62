/**
 * Connects the annotations and properties of an application context to named leaderships.
 */
@NullMarked
package io.omnipaxos.spring.names;

import org.jspecify.annotations.NullMarked;
