/** The elections by votes: that of Raft, with terms, random waits and a check of the log, and epoch voting, the simplest one. */
@NullMarked
package io.omnipaxos.internal.protocol.election;

import org.jspecify.annotations.NullMarked;
