package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.node.AbstractLifecycle;
import io.omnipaxos.internal.support.concurrent.ShutdownThreads;
import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.endpoint.PollingConsumer;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;

/**
 * Lets pollers finish their current message before Spring Integration stops them with an interrupt, which would lose it. A local lock
 * makes that unlikely, but a poller that uses the lock registry spends most of its time within a message. Has no effect unless the
 * registry was used.
 */
public final class PollerDrain extends AbstractLifecycle {

    private static final Logger LOGGER = LoggerFactory.getLogger(PollerDrain.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(10);

    /** One sample can fall between two polls, or before a consumer has taken the last message. */
    private static final int IDLE_SAMPLES = 3;

    private final ConfigurableListableBeanFactory beans;
    private final PausedPollers paused;

    public PollerDrain(ConfigurableListableBeanFactory beans, PausedPollers paused) {
        this.beans = beans;
        this.paused = paused;
    }

    /** Consumers are paused last, and only if one of them uses the registry, because a queue in memory loses what they leave in it. */
    @Override
    public void stop() {
        super.stop();
        if (registryThreads().findAny().isEmpty()) {
            return;
        }
        long start = System.nanoTime();
        existing(SourcePollingChannelAdapter.class).forEach(paused::pause);
        if (awaitPolls(start + TIMEOUT.toNanos() / 2)) {
            existing(PollingConsumer.class).forEach(paused::pause);
        }
        awaitPolls(start + TIMEOUT.toNanos());
        List<String> busy = registryThreads()
                .filter(PollerDrain::isPolling)
                .map(Thread::getName)
                .toList();
        if (!busy.isEmpty()) {
            LOGGER.warn(
                    "The polls on the threads {} have not finished, and can lose their messages in the shutdown."
                            + " Use a transactional poller, or a source that redelivers",
                    busy);
        }
    }

    private Stream<Thread> registryThreads() {
        return existing(FencedLocks.class).flatMap(locks -> RegistryThreads.of(locks).list().stream());
    }

    private <T> Stream<T> existing(Class<T> type) {
        return Stream.of(beans.getBeanNamesForType(type, false, false))
                .filter(beans::containsSingleton)
                .map(beans::getBean)
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** Returns whether any of the polls was that of a consumer. */
    private boolean awaitPolls(long deadlineNanos) {
        boolean sawConsumer = false;
        try {
            for (int idle = 0; idle < IDLE_SAMPLES && System.nanoTime() - deadlineNanos < 0; ) {
                Thread.sleep(PAUSE.toMillis());
                List<Thread> busy =
                        registryThreads().filter(PollerDrain::isPolling).toList();
                idle = busy.isEmpty() ? idle + 1 : 0;
                sawConsumer |= busy.stream()
                        .anyMatch(thread -> contains(thread.getStackTrace(), PollingConsumer.class, "handleMessage"));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return sawConsumer;
    }

    /** A consumer that waits on its channel has no message yet, and a handler that has begun the shutdown cannot finish before it. */
    private static boolean isPolling(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        return contains(stack, AbstractPollingEndpoint.class, "pollForMessage")
                && !(contains(stack, PollingConsumer.class, "receiveMessage")
                        && thread.getState() != Thread.State.RUNNABLE)
                && !thread.equals(Thread.currentThread())
                && !ShutdownThreads.waitsForShutdown(thread);
    }

    private static boolean contains(StackTraceElement[] stack, Class<?> type, String method) {
        return Stream.of(stack)
                .anyMatch(frame -> frame.getClassName().equals(type.getName())
                        && frame.getMethodName().equals(method));
    }

    @Override
    public int getPhase() {
        return PausedPollers.POLLER_PHASE + 1;
    }
}
