package io.omnipaxos.internal.operations.actions;

import io.omnipaxos.spring.actuate.ActionDescription;
import java.security.Principal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import tools.jackson.databind.json.JsonMapper;

/**
 * A request of the live view for an action, in Spring MVC and WebFlux alike. It is refused if it comes from another site, even if the
 * application permits CORS for all paths.
 *
 * @param authorized false if access to the page does not entitle the client to actions; see {@link ActionRoute}
 */
public record PageRequest(HttpHeaders headers, @Nullable Principal user, boolean authorized) {

    /** The header that every mapping of an action requires, because a form cannot send it. */
    public static final String SCRIPT_HEADER = "X-Requested-With";

    private static final String COOKIE = "omnipaxos-same-site=1";

    /** The page gets it before each action. Without a path, it applies to the page's own, whatever a proxy has made of that. */
    public static final String SET_COOKIE = COOKIE + "; HttpOnly; SameSite=Strict";

    private static final String FOREIGN =
            "the request seems to come from another site; if it does not, allow cookies, or let the proxy pass the Host header on";

    private static final String NOT_DIRECT =
            "access to the live view does not permit actions; send the action to the endpoint, or "
                    + ActionRoute.OPT_IN;

    /** Not the application's mapper, because the page relies on the names of the fields. */
    private static final AsyncTaskExecutor EXECUTOR = new SimpleAsyncTaskExecutor("omnipaxos-dashboard-");

    /**
     * Performs and logs the action on a thread of its own, because it can block for seconds.
     *
     * @param permitted null if the page may only read
     */
    public CompletionStage<ResponseEntity<byte[]>> perform(
            String action,
            Map<String, String> fields,
            @Nullable Supplier<ResponseEntity<ActionDescription>> permitted) {
        if (permitted == null) {
            return CompletableFuture.completedFuture(
                    ResponseEntity.status(HttpStatus.METHOD_NOT_ALLOWED).build());
        }
        Map<String, String> sent = new HashMap<>(fields);
        sent.put("action", action);
        ActionLog log = new ActionLog(user, "the live view", sent);
        if (!authorized || isCrossSite()) {
            String reason = authorized ? FOREIGN : NOT_DIRECT;
            return CompletableFuture.completedFuture(respond(
                    log,
                    ResponseEntity.status(HttpStatus.FORBIDDEN)
                            .body(new ActionDescription(action, "REFUSED", reason, null, null, null))));
        }
        return EXECUTOR.submitCompletable(() -> respond(log, log.perform(permitted)));
    }

    /**
     * Browsers send {@code Sec-Fetch-Site} only over HTTPS and to localhost. Elsewhere the origin must match the host, or, because a proxy
     * may replace the host, the request must have the same-site cookie. Forwarding headers prove nothing: a script can set them.
     */
    private boolean isCrossSite() {
        String site = headers.getFirst("Sec-Fetch-Site");
        if (site != null) {
            return site.equals("cross-site");
        }
        String origin = headers.getFirst(HttpHeaders.ORIGIN);
        return origin != null && !origin.endsWith("://" + headers.getFirst(HttpHeaders.HOST)) && !hasCookie();
    }

    private boolean hasCookie() {
        return headers.getValuesAsList(HttpHeaders.COOKIE).stream()
                .flatMap(cookies -> Stream.of(cookies.split(";")))
                .anyMatch(cookie -> cookie.strip().equals(COOKIE));
    }

    private static ResponseEntity<byte[]> respond(ActionLog log, ResponseEntity<ActionDescription> answer) {
        log.answered(answer.getStatusCode().value(), answer.getBody());
        return ResponseEntity.status(answer.getStatusCode())
                .cacheControl(CacheControl.noStore())
                .header("X-Content-Type-Options", "nosniff")
                .contentType(MediaType.APPLICATION_JSON)
                .body(JsonMapper.shared().writeValueAsBytes(Objects.requireNonNull(answer.getBody())));
    }
}
