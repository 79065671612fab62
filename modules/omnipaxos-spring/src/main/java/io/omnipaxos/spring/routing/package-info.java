/**
 * Routing of requests to the leader. Requests for leader-only Spring MVC handlers are redirected or forwarded before
 * their arguments are resolved, and an interceptor directs the application's own HTTP clients.
 */
@NullMarked
package io.omnipaxos.spring.routing;

import org.jspecify.annotations.NullMarked;
