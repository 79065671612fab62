package io.omnipaxos.internal.spring.web;

import io.omnipaxos.internal.http.protocol.PeerProblem;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;

/** A problem (RFC 9457) as JSON, whatever the application's own mapper does and whichever web framework carries it. */
final class ProblemBody {

    private ProblemBody() {}

    /**
     * Writes one.
     *
     * @param instance the path that was asked for
     * @param more what stands behind the members that every problem has
     */
    static byte[] of(HttpStatus status, @Nullable String detail, String instance, Map<String, @Nullable Object> more) {
        Map<String, @Nullable Object> extensions = new LinkedHashMap<>();
        extensions.put("instance", instance);
        extensions.putAll(more);
        return PeerProblem.of(status.value(), status.getReasonPhrase(), detail).toJson(extensions);
    }
}
