package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.node.AbstractLifecycle;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;

/** Pauses pollers until their lifecycle phase has stopped them, so that they poll again after a restart. */
public final class PausedPollers extends AbstractLifecycle {

    /** The default of Spring Integration. A poller in a lower phase is meant to run for longer. */
    static final int POLLER_PHASE = Integer.MAX_VALUE / 2;

    private final Map<AbstractPollingEndpoint, Long> messagesPerPoll = new ConcurrentHashMap<>();

    /** Unlike a stop, this also ends a batch between two messages. */
    void pause(AbstractPollingEndpoint poller) {
        if (poller.isRunning() && poller.getPhase() == POLLER_PHASE) {
            messagesPerPoll.putIfAbsent(poller, poller.getMaxMessagesPerPoll());
            poller.setMaxMessagesPerPoll(0);
        }
    }

    @Override
    public void stop() {
        super.stop();
        messagesPerPoll.forEach(AbstractPollingEndpoint::setMaxMessagesPerPoll);
        messagesPerPoll.clear();
    }

    @Override
    public int getPhase() {
        return POLLER_PHASE - 1;
    }
}
