package io.omnipaxos.internal.operations.dashboard;

import io.omnipaxos.internal.operations.actions.PageRequest;
import io.omnipaxos.internal.operations.actuate.MadeByConfiguration;
import io.omnipaxos.internal.operations.overview.PageDetails;
import io.omnipaxos.internal.operations.overview.Reply;
import java.security.Principal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves the endpoint's reads below the path of the live view, so that the page needs neither the actuator nor access to the management
 * port. It performs actions only if the application has opted in.
 */
@RequestMapping("/omnipaxos-dashboard")
public abstract class DashboardDataController {

    private static final String DATA = "/data/{section}";

    /** Access to the page does not permit changes of the membership. */
    private static final String ACTIONS =
            "resign|transfer|run-job|rerun-job|rerun-keys|pause-job|resume-job|cancel-job|release-lock|forget-run-once"
                    + "|rerun-unfinished|dismiss-unfinished|standby|resume-node|run-job-again|pause-all-jobs|resume-all-jobs";

    /** Not the application's mapper, because the page relies on the names of the fields. */
    private final BiFunction<String, Map<String, String>, Reply> sections;

    private final @Nullable PageActions actions;
    private final PageDetails details;
    private final AsyncTaskExecutor executor = new SimpleAsyncTaskExecutor("omnipaxos-dashboard-");

    /**
     * @param sections reads a section with the parameters of a query
     * @param actions null if the page may only read
     */
    private DashboardDataController(
            BiFunction<String, Map<String, String>, Reply> sections,
            @Nullable PageActions actions,
            PageDetails details) {
        this.sections = sections;
        this.actions = actions;
        this.details = details;
    }

    /** Reads on the request's thread, because some authentication filters do not cover an asynchronous dispatch. */
    @Controller
    @Conditional(MadeByConfiguration.class)
    public static class ForServlet extends DashboardDataController {

        public ForServlet(
                BiFunction<String, Map<String, String>, Reply> sections,
                @Nullable PageActions actions,
                PageDetails details) {
            super(sections, actions, details);
        }

        @GetMapping(DATA)
        public ResponseEntity<byte[]> read(
                @PathVariable("section") String section,
                @RequestParam Map<String, String> query,
                @Nullable Principal user) {
            return super.reply(section, query, user);
        }
    }

    /** Reads on another thread, because a scan of many keys or locks would stall the event loop, which may also carry heartbeats. */
    @Controller
    @Conditional(MadeByConfiguration.class)
    public static class ForWebFlux extends DashboardDataController {

        public ForWebFlux(
                BiFunction<String, Map<String, String>, Reply> sections,
                @Nullable PageActions actions,
                PageDetails details) {
            super(sections, actions, details);
        }

        @GetMapping(DATA)
        public CompletionStage<ResponseEntity<byte[]>> read(
                @PathVariable("section") String section,
                @RequestParam Map<String, String> query,
                @Nullable Principal user) {
            return super.executor.submitCompletable(() -> super.reply(section, query, user));
        }
    }

    /** Tells the page where to send its actions. */
    @GetMapping("/action-route")
    public ResponseEntity<byte[]> actionRoute() {
        Map<String, @Nullable Object> route = new HashMap<>();
        route.put("direct", actions != null && actions.isDirect());
        route.put("endpoint", actions == null ? null : actions.endpointUrl());
        return json(HttpStatus.OK.value(), JsonMapper.shared().writeValueAsBytes(route));
    }

    @PostMapping(path = "/actions/{action:" + ACTIONS + "}", headers = PageRequest.SCRIPT_HEADER)
    public CompletionStage<ResponseEntity<byte[]>> act(
            @PathVariable("action") String action,
            @RequestParam Map<String, String> fields,
            @RequestHeader HttpHeaders headers,
            @Nullable Principal user) {
        PageActions permitted = actions;
        return new PageRequest(headers, user, permitted != null && permitted.isDirect())
                .perform(action, fields, permitted == null ? null : () -> permitted.perform(action, fields));
    }

    private ResponseEntity<byte[]> reply(String section, Map<String, String> query, @Nullable Principal user) {
        Reply reply = Objects.requireNonNullElseGet(
                details.refusal(section, query, user), () -> sections.apply(section, query));
        return json(reply.status(), details.write(reply.body(), user));
    }

    private static ResponseEntity<byte[]> json(int status, byte[] body) {
        return ResponseEntity.status(status)
                .cacheControl(CacheControl.noStore())
                .header("X-Content-Type-Options", "nosniff")
                .contentType(MediaType.APPLICATION_JSON)
                .body(body);
    }
}
