package io.omnipaxos.spring.transport;

import org.jspecify.annotations.Nullable;

/** The released name of {@link io.omnipaxos.http.protocol.BaseUrl}. */
public final class BaseUrl {

    private BaseUrl() {}

    public static @Nullable String fault(@Nullable String text) {
        return io.omnipaxos.http.protocol.BaseUrl.fault(text);
    }

    public static boolean isLoopback(String url) {
        return io.omnipaxos.http.protocol.BaseUrl.isLoopback(url);
    }
}
