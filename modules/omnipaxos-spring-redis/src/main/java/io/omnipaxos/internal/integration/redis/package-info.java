/** The log in Redis, and the publication of the leader. */
@NullMarked
package io.omnipaxos.internal.integration.redis;

import org.jspecify.annotations.NullMarked;
