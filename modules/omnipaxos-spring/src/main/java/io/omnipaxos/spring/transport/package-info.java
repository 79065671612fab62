/**
 * Serves peers on a servlet container ({@code PeerFilter}). The classes that have a namesake in {@code io.omnipaxos.http}
 * only delegate to it: they keep the released names, which bean types and public constructors use.
 */
@NullMarked
package io.omnipaxos.spring.transport;

import org.jspecify.annotations.NullMarked;
