/** What the protocol knows about the application's running work. */
@NullMarked
package io.omnipaxos.internal.protocol.workload;

import org.jspecify.annotations.NullMarked;
