package io.omnipaxos.internal.operations.dashboard;

import io.omnipaxos.internal.operations.actions.ActionRoute;
import io.omnipaxos.internal.operations.actions.PageRequest;
import io.omnipaxos.internal.operations.actuate.MadeByConfiguration;
import io.omnipaxos.internal.operations.actuate.NodeDescription;
import io.omnipaxos.internal.operations.overview.BriefSupplier;
import io.omnipaxos.internal.operations.overview.PageDetails;
import io.omnipaxos.spring.dashboard.DashboardActions;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;

/**
 * Serves the page, in Spring MVC and WebFlux alike. As a controller it is below the filters, interceptors and rules of the
 * application.
 *
 * <p>The state is a single server-sent event, and the page requests the next one. A response that stayed
 * open would hold up each graceful shutdown, go on after the login has expired, and be the slowest request of the
 * application in its metrics.
 */
@Controller
@Conditional(MadeByConfiguration.class)
@RequestMapping(DashboardController.PATH)
@RegisterReflectionForBinding(DashboardState.class)
public class DashboardController {

    static final String PATH = "/omnipaxos-dashboard";

    private static final String FILES = "META-INF/omnipaxos/dashboard/";
    private static final Duration PERIOD = Duration.ofMillis(500);

    private static final Map<String, MediaType> TYPES = Map.of(
            "css", new MediaType("text", "css"),
            "js", new MediaType("text", "javascript"));

    /** Nothing of another host, no code within the page, no markup from text, and no foreign page around the buttons. */
    private static final String CONTENT_POLICY =
            "default-src 'self'; img-src data:; object-src 'none'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; require-trusted-types-for 'script'";

    private final Supplier<@Nullable NodeDescription> node;
    private final Supplier<List<String>> work;
    private final Duration lease;
    private final String servletPath;
    private final @Nullable DashboardActions actions;
    private final PageDetails details;

    /**
     * Serves nothing yet.
     *
     * @param node as the endpoint describes it, null before its first start
     * @param work the leader-only work that is running, in words
     * @param lease how long a lease holds that has just been renewed
     * @param servletPath where the address of a node has Spring MVC, such as {@code /api}; mostly empty
     * @param actions null if the page may only read
     */
    public DashboardController(
            Supplier<@Nullable NodeDescription> node,
            Supplier<List<String>> work,
            Duration lease,
            String servletPath,
            @Nullable DashboardActions actions,
            PageDetails details) {
        this.node = node;
        this.work = work;
        this.lease = lease;
        this.servletPath = servletPath;
        this.actions = actions;
        this.details = details;
    }

    /** The addresses in the page are relative to the path with a slash. */
    @GetMapping
    public ResponseEntity<Void> addSlash() {
        return ResponseEntity.status(HttpStatus.FOUND)
                .location(URI.create("." + PATH + "/"))
                .build();
    }

    @GetMapping("/")
    public ResponseEntity<Resource> page() {
        return ResponseEntity.ok()
                .cacheControl(CacheControl.noCache())
                .header("Content-Security-Policy", CONTENT_POLICY)
                .contentType(MediaType.TEXT_HTML)
                .body(new ClassPathResource(FILES + "index.html", getClass().getClassLoader()));
    }

    @GetMapping("/{name:[a-z-]+}.{type:css|js}")
    public ResponseEntity<Resource> file(@PathVariable("name") String name, @PathVariable("type") String type) {
        Resource file =
                new ClassPathResource(FILES + name + "." + type, getClass().getClassLoader());
        return file.exists()
                ? ResponseEntity.ok()
                        .cacheControl(CacheControl.noCache())
                        .contentType(TYPES.getOrDefault(type, MediaType.APPLICATION_OCTET_STREAM))
                        .body(file)
                : ResponseEntity.notFound().build();
    }

    @GetMapping("/state")
    public ResponseEntity<byte[]> state(@Nullable Principal user) {
        return event(node.get(), user);
    }

    /** What the page polls: the state without jobs and names, whose scan would stall the event loop of WebFlux. */
    @GetMapping(path = "/state", params = "brief")
    ResponseEntity<byte[]> briefState(@Nullable Principal user) {
        return event(
                node instanceof BriefSupplier<NodeDescription> source
                        ? source.brief().get()
                        : node.get(),
                user);
    }

    private ResponseEntity<byte[]> event(@Nullable NodeDescription description, @Nullable Principal user) {
        DashboardState state = new DashboardState(
                Instant.now().toString(),
                lease.toMillis(),
                actions instanceof ActionRoute route ? route.isAvailable() : actions != null,
                servletPath + PATH + "/",
                work.get(),
                description);
        String event = "retry: " + PERIOD.toMillis() + "\ndata: "
                + new String(details.write(state, user), StandardCharsets.UTF_8) + "\n\n";
        return ResponseEntity.ok()
                .cacheControl(CacheControl.noStore())
                .contentType(MediaType.TEXT_EVENT_STREAM)
                .body(event.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * What Spring Security demands of each change, where it is there: the token, or in WebFlux the promise of one, which
     * Spring keeps.
     */
    @GetMapping("/csrf")
    public ResponseEntity<Object> csrf(
            @RequestAttribute(name = "org.springframework.security.web.csrf.CsrfToken", required = false) @Nullable
                    Object token,
            @RequestAttribute(name = "org.springframework.security.web.server.csrf.CsrfToken", required = false)
                    @Nullable
                    Object promisedToken) {
        Object present = token == null ? promisedToken : token;
        ResponseEntity.BodyBuilder response = ResponseEntity.status(
                        present == null ? HttpStatus.NO_CONTENT : HttpStatus.OK)
                .cacheControl(CacheControl.noStore())
                .header(HttpHeaders.SET_COOKIE, PageRequest.SET_COOKIE);
        return present == null
                ? response.build()
                : response.contentType(MediaType.APPLICATION_JSON).body(present);
    }

    @PostMapping(path = "/resign", headers = PageRequest.SCRIPT_HEADER)
    CompletionStage<ResponseEntity<byte[]>> resign(@RequestHeader HttpHeaders headers, @Nullable Principal user) {
        return act(request(headers, user), "resign", Map.of(), null);
    }

    @PostMapping(path = "/transfer/{to}", headers = PageRequest.SCRIPT_HEADER)
    CompletionStage<ResponseEntity<byte[]>> transfer(
            @PathVariable("to") String to, @RequestHeader HttpHeaders headers, @Nullable Principal user) {
        return act(request(headers, user), "transfer", Map.of("to", to), to);
    }

    /** Runs, pauses or resumes a job without a request, and so without a user. */
    public CompletionStage<ResponseEntity<byte[]>> operateJob(String operation, String job) {
        return act(ownCall(), operation + "-job", Map.of("job", job), job);
    }

    @PostMapping(path = "/jobs/{operation:run|pause|resume}", headers = PageRequest.SCRIPT_HEADER)
    CompletionStage<ResponseEntity<byte[]>> operateJob(
            @PathVariable("operation") String operation,
            @RequestParam("job") String job,
            @RequestHeader HttpHeaders headers,
            @Nullable Principal user) {
        return act(request(headers, user), operation + "-job", Map.of("job", job), job);
    }

    private static PageRequest ownCall() {
        return new PageRequest(new HttpHeaders(), null, true);
    }

    /** An application that supplies its own actions has thereby opted in. */
    private PageRequest request(HttpHeaders headers, @Nullable Principal user) {
        return new PageRequest(headers, user, !(actions instanceof ActionRoute route) || route.isDirect());
    }

    private CompletionStage<ResponseEntity<byte[]>> act(
            PageRequest request, String action, Map<String, String> fields, @Nullable String target) {
        DashboardActions permitted = actions;
        return request.perform(action, fields, permitted == null ? null : () -> permitted.act(action, target));
    }
}
