/** What the protocol knows about the application's running work. */
@NullMarked
package io.omnipaxos.internal.workload;

import org.jspecify.annotations.NullMarked;
