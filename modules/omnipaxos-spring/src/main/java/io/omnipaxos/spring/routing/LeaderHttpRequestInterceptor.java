package io.omnipaxos.spring.routing;

import io.omnipaxos.leadership.Leaderships;
import java.io.IOException;
import java.net.URI;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/**
 * Sends an HTTP client's requests for the host name {@code leader} to the current leader:
 *
 * <pre>{@code
 * RestClient orders = builder.baseUrl("http://leader").requestInterceptor(leaderHttpRequestInterceptor).build();
 * orders.get().uri("/orders/{id}", 7) …
 * }</pre>
 *
 * <p>The scheme, host, port and context path are replaced with those of the leader's advertised URL, even if this node
 * is the leader. Requests to other hosts are unchanged. Requests are not retried. Thread-safe.
 */
public final class LeaderHttpRequestInterceptor implements ClientHttpRequestInterceptor {

    /** The host name that stands for the leader. */
    public static final String HOST = "leader";

    private final LeaderAddress leader;

    public LeaderHttpRequestInterceptor(LeaderAddress leader) {
        this.leader = leader;
    }

    /** Returns an interceptor for which the host name {@code leader} stands for the holder of a name. Declares nothing. */
    public LeaderHttpRequestInterceptor forName(Leaderships leaderships, String name) {
        return new LeaderHttpRequestInterceptor(leader.of(leaderships, name));
    }

    /**
     * {@inheritDoc}
     *
     * @throws io.omnipaxos.leadership.NotLeaderException if no leader is known, or its advertised URL is unknown;
     *     nothing was sent
     */
    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        return execution.execute(HOST.equalsIgnoreCase(request.getURI().getHost()) ? toLeader(request) : request, body);
    }

    private HttpRequest toLeader(HttpRequest request) {
        URI asked = request.getURI();
        String query = asked.getRawQuery();
        URI target = leader.anywhere().resolve(asked.getRawPath() + (query == null ? "" : "?" + query));
        return new HttpRequestWrapper(request) {
            @Override
            public URI getURI() {
                return target;
            }
        };
    }
}
