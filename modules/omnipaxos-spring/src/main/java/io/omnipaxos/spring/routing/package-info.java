/**
 * Routing of requests to the leader. Requests for leader-only Spring MVC handlers are redirected or forwarded before
 * their arguments are resolved, and an interceptor directs the application's own HTTP clients.
 *
 * <p>{@code REDIRECT} and {@code FORWARD} behave like {@code REJECT} if the application extends {@code WebMvcConfigurationSupport}. Outside
 * Spring MVC and WebFlux, as in GraphQL, Jersey or gRPC, the application maps {@code NotLeaderException} to a response.
 *
 * <h2>Responses</h2>
 *
 * <p>A request is routed once, after filters, Spring Security and interceptors, and before its body is read. {@code OPTIONS} requests,
 * including CORS preflights, and error, async and forward dispatches are handled locally.
 *
 * <ul>
 *   <li>Status 503 means that no leader is known or reachable, that the leader has changed, or that
 *       {@code omnipaxos.routing.max-connections} is exhausted. The handler did not run, unless a nested leader-only call was rejected, so
 *       make such calls before any write. The problem details have {@code leader.pid} and {@code leader.url}, which are null while unknown.
 *       {@code Retry-After} is the election timeout in whole seconds, and at least 1.
 *   <li>Status 502 or 504 means that the leader was lost or timed out after the request was sent. A node that has lost its leader responds
 *       with 504 before the response timeout if its peers need the request's thread.
 *   <li>Status 415 refuses to forward a form or multipart body. Use {@code REDIRECT} or JSON.
 * </ul>
 *
 * <h2>Forwarded requests</h2>
 *
 * <p>A follower acts as a reverse proxy. It streams both bodies, drops hop-by-hop headers, sets the {@code X-Forwarded-*} headers, and
 * rewrites {@code Location} and {@code Content-Location} to its own address. It does not retry or follow redirects, and aborts the client's
 * connection if the leader's response is truncated.
 *
 * <p>WebSockets, trailers and full-duplex handlers are not supported. Each forwarded request occupies a request thread, so keep
 * {@code omnipaxos.routing.max-connections} well below their number. An event stream must send data within
 * {@code omnipaxos.routing.response-timeout}.
 *
 * <h2>Security</h2>
 *
 * <p>With {@code FORWARD}, both nodes authenticate the request:
 *
 * <ul>
 *   <li>Sessions and CSRF tokens are local unless you use Spring Session. Use bearer tokens or HTTP Basic.
 *   <li>IP address rules on the leader see the follower's address. Set {@code server.forward-headers-strategy} only if all clients connect
 *       through a proxy.
 *   <li>Client certificates are not forwarded. The leader sees the follower's, so do not map node certificates to users.
 *   <li>CORS rules need {@code server.forward-headers-strategy=framework}, because {@code Host} is rewritten.
 *   <li>HTTPS uses {@code omnipaxos.routing.ssl-bundle}, or else the transport's bundle or the JVM's truststore. The leader's certificate
 *       must match its advertised URL.
 *   <li>{@code Omnipaxos-Forwarded} marks a forwarded request and grants no permissions. A client that sends it only disables routing for
 *       itself.
 * </ul>
 *
 * <p>{@code REDIRECT} reveals the leader's address. Most clients drop {@code Authorization} on a cross-host redirect, and browsers require
 * CORS. The body is usually sent twice, so increase {@code server.tomcat.max-swallow-size} for uploads above 2 MB.
 */
@NullMarked
package io.omnipaxos.spring.routing;

import org.jspecify.annotations.NullMarked;
