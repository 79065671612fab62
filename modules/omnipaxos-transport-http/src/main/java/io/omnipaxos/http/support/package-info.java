/**
 * Helpers for threads and TLS sessions.
 */
@NullMarked
package io.omnipaxos.http.support;

import org.jspecify.annotations.NullMarked;
