/** Runs Redis commands under a fencing token, independently of the Redis storage. Internal. */
@NullMarked
package io.omnipaxos.internal.integration.redis.fencing;

import org.jspecify.annotations.NullMarked;
