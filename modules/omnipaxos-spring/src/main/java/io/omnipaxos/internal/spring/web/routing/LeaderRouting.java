package io.omnipaxos.internal.spring.web.routing;

import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls.Outcome;
import io.omnipaxos.internal.spring.web.ProblemAnswer;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import io.omnipaxos.spring.routing.LeaderAddress;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Routes requests for leader-only handlers to the leader before their body is read. It should be the last interceptor,
 * so that the application's filters and interceptors check the request on this node first.
 *
 * <p>Each request is routed once: a request that another node has forwarded is not forwarded again. Once a request has
 * been passed to its handler, its later dispatches are not routed. The guard around the handler then decides whether it
 * runs.
 */
public final class LeaderRouting implements HandlerInterceptor {

    private final LeaderOnlyRules rules;
    private final LeaderAddress clusterLeader;
    private final Function<String, Leadership> named;
    private final LeaderOnlyCalls calls;
    private final Supplier<RequestForwarder> forwarder;

    /**
     * Creates an interceptor that also routes to the holders of names.
     *
     * @param named returns the leadership for the name attribute of a handler
     */
    public LeaderRouting(
            LeaderOnlyRules rules,
            LeaderAddress leader,
            LeaderOnlyCalls calls,
            Supplier<RequestForwarder> forwarder,
            Function<String, Leadership> named) {
        this.rules = rules;
        this.clusterLeader = leader;
        this.named = named;
        this.calls = calls;
        this.forwarder = forwarder;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws IOException {
        if (TruncatedAnswerException.isMarked(request)) {
            // A page for the error would pass for the rest of the answer.
            return false;
        }
        if (!(handler instanceof HandlerMethod method) || request.getDispatcherType() != DispatcherType.REQUEST) {
            return true;
        }
        Otherwise otherwise = rules.otherwise(method.getBeanType(), method.getMethod());
        if (otherwise != Otherwise.REDIRECT && otherwise != Otherwise.FORWARD) {
            return true;
        }
        String name = rules.name(method.getBeanType(), method.getMethod());
        LeaderAddress leader = name.isEmpty() ? clusterLeader : clusterLeader.of(named.apply(name));
        if (leader.isHere()) {
            return true;
        }
        Outcome outcome = Outcome.REJECTED;
        try {
            outcome = route(request, response, otherwise, leader);
        } catch (TruncatedAnswerException truncated) {
            outcome = Outcome.FORWARDED;
            throw truncated;
        } catch (NotLeaderException refused) {
            throw refusal(method, refused);
        } finally {
            calls.add(outcome);
        }
        return false;
    }

    private Outcome route(
            HttpServletRequest request, HttpServletResponse response, Otherwise otherwise, LeaderAddress leader)
            throws IOException {
        LeaderAddress.Located located = leader.elsewhere();
        if (request.getHeader(ForwardedHeaders.HOP) != null) {
            throw new NotLeaderException(
                    "another node forwarded this request here, but this node does not lead; try again in a moment",
                    located.leader());
        }
        String target = RequestTarget.of(request);
        if (target == null) {
            return refuse(
                    request,
                    response,
                    HttpStatus.BAD_REQUEST,
                    "this node does not lead, and the path or the query cannot be passed to the leader: they have"
                            + " characters that must be percent-encoded");
        }
        if (otherwise == Otherwise.REDIRECT) {
            response.setStatus(HttpStatus.TEMPORARY_REDIRECT.value());
            response.setHeader(HttpHeaders.LOCATION, located.base() + target);
            return Outcome.REDIRECTED;
        }
        if (isConsumedEarly(request.getContentType()) && mayHaveBody(request)) {
            return refuse(
                    request,
                    response,
                    HttpStatus.UNSUPPORTED_MEDIA_TYPE,
                    "this node does not lead, and forms and multipart requests cannot be forwarded to the leader,"
                            + " because they are read before the handler is known; send JSON, or send it to the"
                            + " leader, or let the handler use @LeaderOnly(otherwise = REDIRECT)");
        }
        forwarder.get().forward(request, response, located, target);
        return Outcome.FORWARDED;
    }

    private static Outcome refuse(
            HttpServletRequest request, HttpServletResponse response, HttpStatus status, String detail)
            throws IOException {
        ProblemAnswer.write(request, response, status, detail);
        return Outcome.REJECTED;
    }

    /** By Spring and by filters, whenever they ask for a parameter. */
    private static boolean isConsumedEarly(@Nullable String contentType) {
        String type = contentType == null ? "" : contentType.strip().toLowerCase(Locale.ROOT);
        return type.startsWith("multipart/") || type.startsWith(MediaType.APPLICATION_FORM_URLENCODED_VALUE);
    }

    /** Clients name the type of a form also where they send nothing. */
    private static boolean mayHaveBody(HttpServletRequest request) {
        long length = request.getContentLengthLong();
        boolean isOfUnknownLength =
                !request.getProtocol().startsWith("HTTP/1") || request.getHeader("Transfer-Encoding") != null;
        return length < 0 ? isOfUnknownLength : length > 0;
    }

    private static NotLeaderException refusal(HandlerMethod method, NotLeaderException refused) {
        NotLeaderException refusal = new NotLeaderException(
                method.getBeanType().getSimpleName() + "." + method.getMethod().getName()
                        + "() runs on the leader only: " + refused.getMessage(),
                refused.leader().orElse(null));
        refusal.initCause(refused);
        return refusal;
    }
}
