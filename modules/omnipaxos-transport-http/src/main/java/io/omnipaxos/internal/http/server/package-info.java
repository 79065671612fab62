/** Handles the requests of peers, on any web server. */
@NullMarked
package io.omnipaxos.internal.http.server;

import org.jspecify.annotations.NullMarked;
