package io.omnipaxos.sample.demo;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Forwards requests to the running nodes in turn, so that an open live view survives the loss of any node. */
@RestController
class LoadBalancer {

    /** Leaves time to try another node before the live view gives up. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration ACTION_TIMEOUT = Duration.ofSeconds(15);
    private static final List<String> RESPONSE_HEADERS =
            List.of("Content-Type", "Cache-Control", "Location", "Content-Security-Policy", "X-Content-Type-Options");

    private static final Resource WAITING_PAGE = new ClassPathResource("waiting.html");

    private final List<NodeProcess> nodes;

    /** Counted for each path, so that the overview soon comes from every node. Only the leader reports its task. */
    private final Map<String, Integer> turns = new ConcurrentHashMap<>();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    LoadBalancer(List<NodeProcess> nodes) {
        this.nodes = nodes;
    }

    @RequestMapping({"/omnipaxos-dashboard/**", "/actuator/omnipaxos", "/outage", "/tenants/**"})
    ResponseEntity<byte[]> forward(HttpServletRequest request) throws IOException, InterruptedException {
        boolean isRead = HttpMethod.GET.matches(request.getMethod());
        String target =
                request.getRequestURI() + (request.getQueryString() == null ? "" : "?" + request.getQueryString());
        HttpRequest.Builder copy = HttpRequest.newBuilder()
                .timeout(isRead ? READ_TIMEOUT : ACTION_TIMEOUT)
                .method(
                        request.getMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                request.getInputStream().readAllBytes()));
        if (request.getContentType() != null) {
            copy.header(HttpHeaders.CONTENT_TYPE, request.getContentType());
        }
        for (NodeProcess node : runningNodes(request.getRequestURI())) {
            try {
                return send(copy.uri(URI.create(node.url() + target)).build());
            } catch (IOException failure) {
                // An action that has reached a node may have taken effect.
                if (!isRead && !(failure instanceof ConnectException)) {
                    throw new ResponseStatusException(
                            HttpStatus.BAD_GATEWAY, "node " + node.pid() + " did not respond", failure);
                }
            }
        }
        if (isRead && wantsPage(request)) {
            return ResponseEntity.status(HttpStatus.BAD_GATEWAY)
                    .contentType(MediaType.TEXT_HTML)
                    .cacheControl(CacheControl.noStore())
                    .body(WAITING_PAGE.getContentAsByteArray());
        }
        throw new ResponseStatusException(HttpStatus.BAD_GATEWAY, "no node responds");
    }

    /** A browser names HTML when it navigates, but not in the requests of a script. */
    private static boolean wantsPage(HttpServletRequest request) {
        String accepted = request.getHeader(HttpHeaders.ACCEPT);
        return accepted != null && accepted.contains(MediaType.TEXT_HTML_VALUE);
    }

    private List<NodeProcess> runningNodes(String path) {
        List<NodeProcess> running = new ArrayList<>(nodes);
        running.removeIf(node -> node.state() != NodeProcess.State.RUNNING);
        Collections.rotate(running, turns.merge(path, 1, Integer::sum) - 1);
        return running;
    }

    private ResponseEntity<byte[]> send(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = client.send(request, HttpResponse.BodyHandlers.ofByteArray());
        HttpHeaders headers = new HttpHeaders();
        RESPONSE_HEADERS.forEach(
                name -> response.headers().firstValue(name).ifPresent(value -> headers.set(name, value)));
        return ResponseEntity.status(response.statusCode()).headers(headers).body(response.body());
    }
}
