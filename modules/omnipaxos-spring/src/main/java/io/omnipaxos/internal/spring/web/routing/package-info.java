/** Forwards or redirects web requests to the leader. */
@NullMarked
package io.omnipaxos.internal.spring.web.routing;

import org.jspecify.annotations.NullMarked;
