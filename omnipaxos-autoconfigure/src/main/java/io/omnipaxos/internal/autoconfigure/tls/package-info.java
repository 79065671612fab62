/** Creates and checks the TLS configuration for peers and forwarded requests from SSL bundles. */
@NullMarked
package io.omnipaxos.internal.autoconfigure.tls;

import org.jspecify.annotations.NullMarked;
