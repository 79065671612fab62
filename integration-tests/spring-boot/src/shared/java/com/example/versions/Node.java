package com.example.versions;

import static org.assertj.core.api.Assertions.assertThat;

import com.jayway.jsonpath.DocumentContext;
import com.jayway.jsonpath.JsonPath;
import io.omnipaxos.fixtures.ProcessNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** One process of {@link LedgerApplication}, and an HTTP client for it. */
record Node(int pid, ProcessNode process, HttpClient client) {

    String get(String path) throws Exception {
        return successful(send(request(path)));
    }

    DocumentContext json(String path) throws Exception {
        return JsonPath.parse(get(path));
    }

    String post(String path, String json) throws Exception {
        return successful(send(request(path, json)));
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(process.url() + path)).timeout(Duration.ofSeconds(60));
    }

    HttpRequest.Builder request(String path, String json) {
        return request(path).header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(json));
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String successful(HttpResponse<String> response) {
        assertThat(response.statusCode())
                .as("%s: %s", response.uri(), response.body())
                .isEqualTo(200);
        return response.body();
    }
}
