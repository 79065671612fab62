/** Threads of the Spring integration. Internal. */
@NullMarked
package io.omnipaxos.spring.concurrent;

import org.jspecify.annotations.NullMarked;
