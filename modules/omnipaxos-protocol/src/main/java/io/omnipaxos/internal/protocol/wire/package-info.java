/**
 * Messages and log entries as CBOR: what nodes of different releases understand. Names of fields never change; a new field
 * is passed over by older releases, and is 0 or false where an older one has sent it.
 */
@NullMarked
package io.omnipaxos.internal.protocol.wire;

import org.jspecify.annotations.NullMarked;
