package io.omnipaxos.sample.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client of one process. */
public final class SampleHttp {

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(20))
            .build();

    private final String url;

    public SampleHttp(String url) {
        this.url = url;
    }

    /**
     * What was answered.
     *
     * @param status 0 if nothing was
     */
    public record Answer(int status, String body, Optional<String> retryAfter) {

        public boolean isOk() {
            return status == 200;
        }

        public JsonNode json() {
            return JsonMapper.shared().readTree(body);
        }
    }

    /** What all paths are added to. */
    public String url() {
        return url;
    }

    public Answer get(String path) {
        return send(request(path).GET());
    }

    /** The answer of the actuator endpoint, empty if there is none. */
    public Optional<JsonNode> status() {
        Answer answer = get("/actuator/omnipaxos");
        return answer.isOk() && !answer.body().isEmpty() ? Optional.of(answer.json()) : Optional.empty();
    }

    public Answer put(String path, String body) {
        return send(request(path)
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "text/plain;charset=UTF-8"));
    }

    public Answer post(String path) {
        return send(request(path).POST(HttpRequest.BodyPublishers.noBody()));
    }

    public Answer post(String path, String json) {
        return send(request(path)
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .header("Content-Type", "application/json"));
    }

    /** Saves a backup, and returns the content type of the response. */
    public String backUpTo(Path file) throws IOException, InterruptedException {
        HttpResponse<Path> response = CLIENT.send(
                request("/actuator/omnipaxos/backup")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofFile(file));
        if (response.statusCode() != 200) {
            throw new AssertionError("The backup failed with status " + response.statusCode());
        }
        return response.headers().firstValue("Content-Type").orElseThrow();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(PATIENCE);
    }

    private static Answer send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(
                    response.statusCode(), response.body(), response.headers().firstValue("Retry-After"));
        } catch (IOException noAnswer) {
            return new Answer(0, noAnswer.toString(), Optional.empty());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return new Answer(0, interrupted.toString(), Optional.empty());
        }
    }
}
