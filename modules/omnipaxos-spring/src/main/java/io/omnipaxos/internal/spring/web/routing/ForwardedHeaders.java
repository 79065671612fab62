package io.omnipaxos.internal.spring.web.routing;

import io.omnipaxos.internal.http.client.StreamingExchange.Header;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Which headers go along with a forwarded request and with its answer. */
final class ForwardedHeaders {

    /** Says which node forwarded a request. */
    static final String HOP = "Omnipaxos-Forwarded";

    private static final String FOR = "X-Forwarded-For";

    /** They belong to one connection, beside those that its Connection header names. */
    private static final Set<String> HOP_BY_HOP = Set.of(
            "connection",
            "http2-settings",
            "keep-alive",
            "proxy-authenticate",
            "proxy-authorization",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** Written anew. The standard header would contradict those that are written here. */
    private static final Set<String> OWN_OF_REQUEST = Set.of(
            "content-length",
            "expect",
            "forwarded",
            "host",
            "omnipaxos-forwarded",
            "x-forwarded-for",
            "x-forwarded-host",
            "x-forwarded-port",
            "x-forwarded-proto");

    private static final Set<String> LINKS = Set.of("location", "content-location");

    private ForwardedHeaders() {}

    static List<Header> of(HttpServletRequest from, long ownPid) {
        List<Header> to = new ArrayList<>();
        Set<String> connection = named(Collections.list(from.getHeaders("Connection")));
        for (String name : Collections.list(from.getHeaderNames())) {
            String lower = name.toLowerCase(Locale.ROOT);
            if (!HOP_BY_HOP.contains(lower) && !OWN_OF_REQUEST.contains(lower) && !connection.contains(lower)) {
                Collections.list(from.getHeaders(name)).forEach(value -> to.add(new Header(name, value)));
            }
        }
        List<String> clients = new ArrayList<>(Collections.list(from.getHeaders(FOR)));
        clients.add(from.getRemoteAddr());
        to.add(new Header(FOR, String.join(", ", clients)));
        to.add(new Header("X-Forwarded-Proto", from.getScheme()));
        to.add(new Header("X-Forwarded-Host", from.getServerName() + portOf(from)));
        to.add(new Header("X-Forwarded-Port", Integer.toString(from.getServerPort())));
        to.add(new Header(HOP, Long.toString(ownPid)));
        String path = from.getContextPath();
        if (!path.equals(from.getServletContext().getContextPath())) {
            // A filter has taken it from the header of a proxy, and hides that.
            to.removeIf(header -> header.name().equalsIgnoreCase("X-Forwarded-Prefix"));
            to.add(new Header("X-Forwarded-Prefix", path));
        }
        return to;
    }

    private static String portOf(HttpServletRequest request) {
        int port = request.getServerPort();
        boolean isDefault = port == (request.isSecure() ? 443 : 80);
        return isDefault ? "" : ":" + port;
    }

    /** What the leader says wins over what filters of this node have said already. */
    static void copy(List<Header> from, HttpServletResponse to, OwnUrls urls) {
        Set<String> connection = named(from.stream()
                .filter(header -> header.name().equalsIgnoreCase("Connection"))
                .map(Header::value)
                .toList());
        Set<String> seen = new HashSet<>();
        for (Header header : from) {
            String lower = header.name().toLowerCase(Locale.ROOT);
            if (HOP_BY_HOP.contains(lower) || lower.equals("content-length") || connection.contains(lower)) {
                continue;
            }
            String value = LINKS.contains(lower) ? urls.here(header.value()) : header.value();
            if (seen.add(lower)) {
                to.setHeader(header.name(), value);
            } else {
                to.addHeader(header.name(), value);
            }
        }
    }

    private static Set<String> named(List<String> values) {
        Set<String> names = new HashSet<>();
        for (String value : values) {
            for (String name : value.split(",", -1)) {
                names.add(name.strip().toLowerCase(Locale.ROOT));
            }
        }
        return names;
    }
}
