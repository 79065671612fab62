/** Signatures, sessions and the protection against replays. */
@NullMarked
package io.omnipaxos.internal.http.authentication;

import org.jspecify.annotations.NullMarked;
