/**
 * The sending side: queues, connections and threads for each peer, and connections for forwarded requests.
 */
@NullMarked
package io.omnipaxos.http.client;

import org.jspecify.annotations.NullMarked;
