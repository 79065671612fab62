/**
 * Reads and writes CBOR (RFC 8949), as far as nodes use it: maps with named fields, lists, integers, text and bytes. Floating
 * point numbers and tags can only be passed over.
 */
@NullMarked
package io.omnipaxos.internal.protocol.cbor;

import org.jspecify.annotations.NullMarked;
