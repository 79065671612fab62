/**
 * Helpers for threads and TLS sessions.
 */
@NullMarked
package io.omnipaxos.internal.http.support;

import org.jspecify.annotations.NullMarked;
