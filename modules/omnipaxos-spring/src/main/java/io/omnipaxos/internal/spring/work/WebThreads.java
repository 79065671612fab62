package io.omnipaxos.internal.spring.work;

import java.util.List;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;

/** The thread pool of a servlet container, which waiting requests must not exhaust. */
public final class WebThreads {

    /** By name, because the servers are optional. */
    private static final List<String> POOL_SIZE_GETTERS = List.of(
            "getWebServer.getTomcat.getConnector.getProtocolHandler.getExecutor.getMaximumPoolSize",
            "getWebServer.getTomcat.getConnector.getProtocolHandler.getExecutor.getMaxThreads",
            "getWebServer.getServer.getThreadPool.getMaxAvailableThreads");

    private static final int USUAL_MAX_THREADS = 200;

    private WebThreads() {}

    /** The pool itself also reflects customizers, and the threads that Jetty takes for its connectors. */
    public static int max(ApplicationContext context) {
        Binder binder = Binder.get(context.getEnvironment());
        return POOL_SIZE_GETTERS.stream()
                .map(getters -> read(context, getters))
                .filter(size -> size > 0)
                .findFirst()
                .orElseGet(() -> binder.bind("server.tomcat.threads.max", Integer.class)
                        .orElseGet(() -> binder.bind("server.jetty.threads.max", Integer.class)
                                .orElse(USUAL_MAX_THREADS)));
    }

    private static int read(Object root, String getters) {
        try {
            Object value = root;
            for (String getter : getters.split("\\.", -1)) {
                value = value == null
                        ? null
                        : value.getClass().getMethod(getter).invoke(value);
            }
            return value instanceof Integer size ? size : 0;
        } catch (ReflectiveOperationException | LinkageError otherServer) {
            return 0;
        }
    }
}
