package io.omnipaxos.internal.runtime;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.directory.NodeDirectory;
import io.omnipaxos.node.Host;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A host whose node announces its name, and records those of the other nodes in a directory. */
public record NamedHost(Host host, NodeDirectory directory, NodeOptions options)
        implements Host, NodeDirectory.Provider, NodeOptions.Provider {

    @Override
    public ClockReading now() {
        return host.now();
    }

    @Override
    public long nanos() {
        return host.nanos();
    }

    @Override
    public ScheduledExecutorService thread(String name) {
        return host.thread(name);
    }

    @Override
    public ExecutorService threads(String name) {
        return host.threads(name);
    }

    @Override
    public void onFatalError(Consumer<Throwable> handler) {
        host.onFatalError(handler);
    }

    @Override
    public boolean startsCold() {
        return host.startsCold();
    }

    @Override
    public void published(@Nullable Lease lease) {
        host.published(lease);
    }
}
