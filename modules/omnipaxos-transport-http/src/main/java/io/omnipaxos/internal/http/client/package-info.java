/**
 * The sending side: queues, connections and threads for each peer, and connections for forwarded requests.
 */
@NullMarked
package io.omnipaxos.internal.http.client;

import org.jspecify.annotations.NullMarked;
