package io.omnipaxos.internal.spring.web.servlet;

import io.omnipaxos.internal.http.protocol.PeerService;
import jakarta.servlet.http.HttpServlet;
import java.util.Arrays;

/**
 * Stands behind the {@link PeerFilter}, which answers itself. A web server asks no filter where no servlet is: it would
 * answer peers with 404 in an application whose dispatcher has a path of its own.
 */
public final class PeerServlet extends HttpServlet {

    private static final long serialVersionUID = 1L;

    /**
     * What peers ask for and nothing else, so that other paths are left to the application.
     *
     * @param path that of the settings
     */
    public static String[] mappings(String path) {
        return Arrays.stream(PeerService.values())
                .map(service -> service.under(path))
                .toArray(String[]::new);
    }
}
