package io.omnipaxos.internal.http.protocol;

import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Why a request was refused, as RFC 9457 has it. Its words come from this node, never from the request, except for pids.
 *
 * <ul>
 *   <li>400, 403, 409, 503: a malformed message, another cluster, the wrong target pid, or a node that is not running.
 *       The response is signed if the request was.
 *   <li>401: missing, invalid or replayed credentials.
 *   <li>404: an unknown path on a dedicated peer port.
 *   <li>405, 408, 413, 415: the wrong method, a slow or oversized body, the wrong content type.
 *   <li>426, 501: the connection cannot be upgraded, and the peer continues with HTTP requests.
 *   <li>429: the address is rate-limited.
 *   <li>500: an internal error, which this node logs.
 * </ul>
 *
 * @param type always {@code about:blank}: the status tells the kind
 * @param title the kind, in words
 * @param status the status of the answer
 * @param detail what is wrong and what to look at
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9457">RFC 9457</a>
 */
public record PeerProblem(
        @Nullable String type,
        @Nullable String title,
        int status,
        @Nullable String detail) {

    public static final String CONTENT_TYPE = "application/problem+json";

    public static final int TOO_MANY_REQUESTS = 429;
    public static final String TOO_MANY_TITLE = "Too Many Requests";

    private static final int MAX_DETAIL = 300;

    private static final JsonFactory JSON = new JsonFactory();

    public static PeerProblem of(int status, String title, @Nullable String detail) {
        return new PeerProblem("about:blank", title, status, detail);
    }

    public static PeerProblem tooSlow() {
        return of(408, "Request Timeout", "the body arrived too slowly");
    }

    /** Tells an address that it was refused too often, and why the last time. */
    public static PeerProblem tooMany(PeerProblem last) {
        return last.status == TOO_MANY_REQUESTS
                ? last
                : of(
                        TOO_MANY_REQUESTS,
                        TOO_MANY_TITLE,
                        "too many requests from this address were refused, this one because: " + last.detail);
    }

    public byte[] toJson() {
        return toJson(Map.of());
    }

    /**
     * Writes the problem with additional members.
     *
     * @param extensions whose values are strings, numbers, maps of these, or null
     */
    public byte[] toJson(Map<String, @Nullable Object> extensions) {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        members.put("type", type);
        members.put("title", title);
        members.put("status", status);
        members.put("detail", detail);
        members.putAll(extensions);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            write(json, members);
        }
        return bytes.toByteArray();
    }

    private static void write(JsonGenerator json, @Nullable Object value) {
        switch (value) {
            case Map<?, ?> members -> {
                json.writeStartObject();
                members.forEach((name, member) -> write(json.writeName(name.toString()), member));
                json.writeEndObject();
            }
            case Number number -> json.writeNumber(number.toString());
            case null -> json.writeNull();
            default -> json.writeString(value.toString());
        }
    }

    /** The words of a problem that a peer answered, shortened and on one line; null if there are none. */
    public static @Nullable String detailOf(byte[] json) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            parser.nextToken();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                if (parser.nextToken() == JsonToken.VALUE_STRING && name.equals("detail")) {
                    String line = parser.getString().replaceAll("\\p{Cntrl}", " ");
                    return line.length() <= MAX_DETAIL ? line : line.substring(0, MAX_DETAIL) + "…";
                }
                parser.skipChildren();
            }
            return null;
        } catch (JacksonException notAProblem) {
            return null;
        }
    }
}
