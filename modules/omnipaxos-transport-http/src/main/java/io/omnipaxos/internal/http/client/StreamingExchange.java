package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.connection.OutgoingConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.io.CloseMode;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response on a pooled connection, both streamed. Exposes no HttpCore types, because those are relocated
 * when this module is packaged. Used by one thread; any thread may call {@link #abort()}.
 */
public final class StreamingExchange {

    private final OutgoingConnection connection;
    private @Nullable ClassicHttpRequest request;
    private @Nullable ClassicHttpResponse response;

    StreamingExchange(OutgoingConnection connection) {
        this.connection = connection;
    }

    /** One header line. */
    public record Header(String name, String value) {}

    /** A request body that is written once. */
    public interface Body {

        /** The length in bytes, negative if it is unknown. */
        long length();

        void writeTo(OutputStream target) throws IOException;
    }

    /**
     * A request.
     *
     * @param target path and query, sent unchanged
     */
    public record Request(
            String method,
            URI server,
            String target,
            List<Header> headers,
            @Nullable Body body) {}

    /**
     * A response whose body has not been read yet.
     *
     * @param length in bytes, negative if it is unknown; for HEAD, the announced length
     */
    public record Response(
            int status,
            List<Header> headers,
            long length,
            @Nullable InputStream body) {}

    /**
     * Sends the request.
     *
     * @param timeout for each read of the response
     * @throws IOException if there is no valid response; the connection is then closed
     */
    public Response execute(Request outgoing, Duration timeout) throws IOException {
        request = new BasicClassicHttpRequest(outgoing.method(), outgoing.server());
        request.setPath(outgoing.target());
        for (Header header : outgoing.headers()) {
            request.addHeader(header.name(), header.value());
        }
        Body body = outgoing.body();
        if (body != null) {
            request.setEntity(new EntityTemplate(body.length(), null, null, body::writeTo));
        }
        response = connection.execute(request, timeout);
        List<Header> headers = Stream.of(response.getHeaders())
                .map(header -> new Header(header.getName(), header.getValue()))
                .toList();
        HttpEntity entity = response.getEntity();
        return entity == null
                ? new Response(response.getCode(), headers, announcedLength(response), null)
                : new Response(response.getCode(), headers, entity.getContentLength(), entity.getContent());
    }

    private static long announcedLength(ClassicHttpResponse response) {
        try {
            return response.containsHeader("Content-Length")
                    ? Long.parseLong(response.getFirstHeader("Content-Length").getValue())
                    : -1;
        } catch (NumberFormatException malformed) {
            return -1;
        }
    }

    /** Allows the connection to be reused. Call it only after both bodies were transferred completely. */
    public void complete() throws IOException {
        connection.keep(Objects.requireNonNull(request), Objects.requireNonNull(response));
    }

    /** Resets the connection, which also ends a blocked read or write. */
    public void abort() {
        connection.close(CloseMode.IMMEDIATE);
    }

    OutgoingConnection connection() {
        return connection;
    }
}
