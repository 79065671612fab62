/** Whether a running node stands for election: it steps aside when unhealthy or on standby, and fails back to a preferred node. */
@NullMarked
package io.omnipaxos.internal.spring.candidacy;

import org.jspecify.annotations.NullMarked;
