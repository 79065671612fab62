/**
 * Test support for applications: a leadership that the test controls, in-memory storage, and a check for annotations
 * that have no effect. See {@link io.omnipaxos.spring.test.cluster} for clusters.
 */
@NullMarked
package io.omnipaxos.spring.test;

import org.jspecify.annotations.NullMarked;
