package io.omnipaxos.coordination;

import io.omnipaxos.node.SessionService;
import java.lang.reflect.Proxy;
import java.util.Map;

/** Presents a coordinator as that of release 0.3.0, which supports only feature level 2. */
public final class OlderRelease {

    private OlderRelease() {}

    public static SessionService of(Coordinator coordinator) {
        return (SessionService) Proxy.newProxyInstance(
                SessionService.class.getClassLoader(),
                new Class<?>[] {SessionService.class},
                (proxy, method, arguments) ->
                        method.getName().equals("laterFeatures") ? Map.of() : method.invoke(coordinator, arguments));
    }
}
