/** The log that the nodes replicate with OmniPaxos, as a node runs it. Not API. */
@NullMarked
package io.omnipaxos.internal.embedded;

import org.jspecify.annotations.NullMarked;
