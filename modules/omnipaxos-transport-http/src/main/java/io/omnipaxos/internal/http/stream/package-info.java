/** Connects the client, the server and the web server's handler of reversed streams. Not API. */
@NullMarked
package io.omnipaxos.internal.http.stream;

import org.jspecify.annotations.NullMarked;
