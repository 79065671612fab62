package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.node.runtime.SessionService;
import java.lang.reflect.Proxy;

/** Makes a coordinator write the stored data of feature level 2. */
public final class OlderRelease {

    private OlderRelease() {}

    public static SessionService of(Coordinator coordinator) {
        return (SessionService) Proxy.newProxyInstance(
                SessionService.class.getClassLoader(),
                new Class<?>[] {SessionService.class},
                (proxy, method, arguments) ->
                        method.getName().endsWith("Level") ? 2 : method.invoke(coordinator, arguments));
    }
}
