package io.omnipaxos.internal.http.connection;

import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves {@code app-0.app-peers} in a pod's namespace. Unlike glibc, musl does not search for a name that has {@code ndots} dots. */
final class NamespaceLookup {

    private static final Pattern NAMESPACE =
            Pattern.compile("(?ms)^search\\s+([\\w-]+\\.svc\\.\\S+).*\\bndots:[01]\\b");

    private NamespaceLookup() {}

    /** Returns the delegate itself unless the resolver is that of a pod with a low {@code ndots}. */
    static HostLookup around(HostLookup delegate, Path resolverConfiguration) {
        try {
            Matcher namespace = NAMESPACE.matcher(Files.readString(resolverConfiguration));
            return namespace.find() ? searching(delegate, namespace.group(1)) : delegate;
        } catch (IOException missing) {
            return delegate;
        }
    }

    private static HostLookup searching(HostLookup delegate, String domain) {
        return host -> {
            try {
                return delegate.resolve(host);
            } catch (UnknownHostException unknown) {
                if (!host.matches("[\\w-]+\\.[\\w-]+")) {
                    throw unknown;
                }
                return delegate.resolve(host + "." + domain);
            }
        };
    }
}
