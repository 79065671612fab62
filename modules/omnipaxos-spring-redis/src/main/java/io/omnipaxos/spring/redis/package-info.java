/**
 * Support for Spring Data Redis: fenced writes, log storage, and publication of the leader. Redis takes no part in
 * elections.
 */
@NullMarked
package io.omnipaxos.spring.redis;

import org.jspecify.annotations.NullMarked;
