package io.omnipaxos.internal.spring.node;

import org.springframework.context.SmartLifecycle;

/** A lifecycle bean that runs from {@link #start} to {@link #stop}. A subclass that overrides either method also calls it. */
public abstract class AbstractLifecycle implements SmartLifecycle {

    private volatile boolean running;

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
