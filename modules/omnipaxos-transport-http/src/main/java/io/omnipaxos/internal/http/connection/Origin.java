package io.omnipaxos.internal.http.connection;

import java.net.URI;
import java.util.Locale;

/**
 * Where a connection leads to.
 *
 * @param secure whether it is protected by TLS
 * @param host a name or an address; one of IPv6 without brackets
 */
public record Origin(boolean secure, String host, int port) {

    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /** The origin of an http or https URL that has a host. */
    public static Origin of(URI url) {
        boolean secure = "https".equalsIgnoreCase(url.getScheme());
        int defaultPort = secure ? HTTPS_PORT : HTTP_PORT;
        String host = url.getHost().toLowerCase(Locale.ROOT);
        return new Origin(
                secure,
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                url.getPort() < 0 ? defaultPort : url.getPort());
    }
}
