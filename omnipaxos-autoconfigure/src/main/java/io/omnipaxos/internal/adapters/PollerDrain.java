package io.omnipaxos.internal.adapters;

import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.endpoint.PollingConsumer;

/**
 * Lets pollers finish their current message before Spring Integration stops them with an interrupt, which would lose it. A local lock
 * makes that unlikely, but a poller that uses the lock registry spends most of its time within a message. Has no effect unless the
 * registry was used.
 */
public final class PollerDrain implements SmartLifecycle {

    private static final Logger LOGGER = LoggerFactory.getLogger(PollerDrain.class);

    private static final int POLLER_PHASE = Integer.MAX_VALUE / 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final ConfigurableListableBeanFactory beans;

    /** The paused pollers, each with its former number of messages per poll. */
    private final Map<AbstractPollingEndpoint, Long> paused = new ConcurrentHashMap<>();

    private volatile boolean running;

    public PollerDrain(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void start() {
        paused.forEach((poller, messages) -> {
            if (poller.getMaxMessagesPerPoll() == 0) {
                poller.setMaxMessagesPerPoll(messages);
            }
        });
        paused.clear();
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        List<Thread> threads = existing(FencedLocks.class)
                .flatMap(locks -> RegistryThreads.of(locks).list().stream())
                .toList();
        if (!threads.isEmpty()) {
            existing(AbstractPollingEndpoint.class)
                    .filter(poller -> poller.isRunning() && poller.getPhase() == POLLER_PHASE)
                    .forEach(this::pause);
            awaitPolls(new ArrayList<>(threads));
        }
    }

    private <T> Stream<T> existing(Class<T> type) {
        return Stream.of(beans.getBeanNamesForType(type, false, false))
                .filter(beans::containsSingleton)
                .map(beans::getBean)
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** Unlike a stop, this also ends a batch between two messages. */
    private void pause(AbstractPollingEndpoint poller) {
        paused.putIfAbsent(poller, poller.getMaxMessagesPerPoll());
        poller.setMaxMessagesPerPoll(0);
    }

    private static void awaitPolls(List<Thread> threads) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            do {
                // First, because a poll that has just read its limit is not yet visible.
                Thread.sleep(PAUSE.toMillis());
                threads.removeIf(thread -> !isPolling(thread));
            } while (!threads.isEmpty() && System.nanoTime() - deadline < 0);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!threads.isEmpty()) {
            LOGGER.warn(
                    "The polls on the threads {} have not finished within {} seconds, and can lose their messages in the shutdown."
                            + " Use a transactional poller, or a source that redelivers",
                    threads.stream().map(Thread::getName).toList(),
                    TIMEOUT.toSeconds());
        }
    }

    /** A consumer that waits on its channel has no message yet. */
    private static boolean isPolling(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        return contains(stack, AbstractPollingEndpoint.class, "pollForMessage")
                && !(contains(stack, PollingConsumer.class, "receiveMessage")
                        && thread.getState() != Thread.State.RUNNABLE);
    }

    private static boolean contains(StackTraceElement[] stack, Class<?> type, String method) {
        return Stream.of(stack)
                .anyMatch(frame -> frame.getClassName().equals(type.getName())
                        && frame.getMethodName().equals(method));
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return POLLER_PHASE + 1;
    }
}
