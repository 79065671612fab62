package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.leadership.Leaderships.Registration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports changed names on one thread at a time, however many change at once. Thread-safe. */
final class NameWatchers {

    private static final Logger LOG = LoggerFactory.getLogger(NameWatchers.class);

    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private Set<String> unreported = new LinkedHashSet<>();
    private CompletableFuture<Void> lastReport = CompletableFuture.completedFuture(null);

    Registration add(Consumer<String> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    synchronized void changed(String name, Attachment attachment) {
        if (!listeners.isEmpty() && unreported.add(name) && unreported.size() == 1) {
            lastReport = lastReport.thenRunAsync(this::report, attachment.pool());
        }
    }

    /** Completes once all changes so far have been reported. */
    synchronized CompletableFuture<Void> reported() {
        return lastReport;
    }

    private void report() {
        for (String name : takeUnreported()) {
            for (Consumer<String> listener : listeners) {
                try {
                    listener.accept(name);
                } catch (Throwable failure) {
                    LOG.error("A listener for the name '{}' failed; nothing else is affected", name, failure);
                }
            }
        }
    }

    private synchronized Set<String> takeUnreported() {
        Set<String> taken = unreported;
        unreported = new LinkedHashSet<>();
        return taken;
    }
}
