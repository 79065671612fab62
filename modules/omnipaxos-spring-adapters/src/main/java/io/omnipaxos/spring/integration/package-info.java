/** Fenced locks and named leaderships for Spring Integration. */
@NullMarked
package io.omnipaxos.spring.integration;

import org.jspecify.annotations.NullMarked;
