package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.node.AbstractLifecycle;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;

/**
 * Delays the leadership callbacks until the context's refresh and its listeners have finished. Those listeners may create beans, as
 * for deferred repositories, and the bean factory can deadlock if a callback creates others meanwhile. Thread-safe.
 *
 * <p>The election is not delayed. The refresh may in turn wait for a callback, so the delay is limited.
 */
final class RefreshGate extends AbstractLifecycle implements ApplicationListener<ApplicationStartedEvent>, Ordered {

    private static final Logger LOGGER = LoggerFactory.getLogger(RefreshGate.class);

    /** The limit for a refresh that is waiting, and is not creating a bean. */
    private static final Duration IDLE_LIMIT = Duration.ofSeconds(5);

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final ConfigurableApplicationContext context;
    private final Thread refreshing = Thread.currentThread();
    private final CountDownLatch open = new CountDownLatch(1);

    RefreshGate(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Blocks a thread that is about to run callbacks, which keeps their thread and their order. */
    void await() {
        long began = System.nanoTime();
        try {
            while (!open.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                long waited = System.nanoTime() - began;
                if (waited > LIMIT.toNanos() || (waited > IDLE_LIMIT.toNanos() && isRefreshIdle())) {
                    LOGGER.info(
                            "Leadership callbacks begin before the context's refresh has finished, because it may be waiting"
                                    + " for one. To avoid this delay of {} s, wait for callbacks in an ApplicationRunner",
                            TimeUnit.NANOSECONDS.toSeconds(waited));
                    open.countDown();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isRefreshIdle() {
        return refreshing.getState() != Thread.State.RUNNABLE
                && Stream.of(refreshing.getStackTrace())
                        .noneMatch(frame -> frame.getClassName().equals(AbstractBeanFactory.class.getName()));
    }

    /** Only Spring Boot publishes an event after the refresh. Without it, a listener that is added this late comes last. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void start() {
        super.start();
        if (open.getCount() > 0 && !context.containsLocalBean("springApplicationArguments")) {
            context.addApplicationListener(event -> {
                if (event instanceof ContextRefreshedEvent && event.getSource() == context) {
                    open.countDown();
                }
            });
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ApplicationStartedEvent event) {
        if (event.getApplicationContext() == context) {
            open.countDown();
        }
    }

    /** The handover of a context whose refresh has failed waits for the callbacks. */
    @Override
    public void stop() {
        super.stop();
        open.countDown();
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Before listeners that may wait for a callback. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
