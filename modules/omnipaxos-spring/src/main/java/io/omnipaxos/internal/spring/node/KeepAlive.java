package io.omnipaxos.internal.spring.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Keeps the JVM of an application without a web server running, as the pool of a {@code @Scheduled} method does. The threads that run
 * keyed jobs and leader tasks cannot do that: they are daemons, so that a hung run does not prevent the exit. Only the first call of
 * {@link #start} or {@link #warnOfExit} has an effect. Thread-safe.
 */
public final class KeepAlive {

    private static final Logger LOGGER = LoggerFactory.getLogger(KeepAlive.class);

    private final ApplicationContext context;
    private final AtomicBoolean decided = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    public KeepAlive(ApplicationContext context) {
        this.context = context;
    }

    /** Keeps the JVM running for work such as "keyed job export". */
    public void start(String work) {
        if (decided.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon(false).name("omnipaxos-keep-alive").start(closed::join);
            if (!isWebApplication()) {
                LOGGER.info(
                        "The {} keeps the JVM alive until the context is closed. For a one-off command, set"
                                + " omnipaxos.enabled=false, or set omnipaxos.participate=false and call SpringApplication.exit",
                        work);
            }
        }
    }

    /** Reports that disabled work lets the JVM exit, which a command needs, and which puts a worker into a restart loop. */
    public void warnOfExit(String work) {
        if (decided.compareAndSet(false, true)
                && !isWebApplication()
                && !context.getEnvironment().containsProperty("spring.main.keep-alive")) {
            LOGGER.warn(
                    "The {} neither runs nor keeps the JVM alive, because omnipaxos.enabled is false. Set"
                            + " spring.main.keep-alive to true if this process must stay, or to false to confirm that it may exit",
                    work);
        }
    }

    /** The servlet and reactive interfaces are optional, and the package of the latter depends on the Spring Boot version. */
    private boolean isWebApplication() {
        return ClassUtils.getAllInterfacesAsSet(context).stream()
                .anyMatch(type -> type.getName().endsWith("WebApplicationContext"));
    }

    public void close() {
        closed.complete(null);
    }
}
