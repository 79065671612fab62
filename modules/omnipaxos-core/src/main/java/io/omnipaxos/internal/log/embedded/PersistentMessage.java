package io.omnipaxos.internal.log.embedded;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports a message once, after it has stayed the same for some ticks, so that transient states are not logged. */
final class PersistentMessage<T> {

    private final long ticks;
    private final Consumer<T> report;

    private @Nullable T current;
    private long unchangedTicks;

    PersistentMessage(long ticks, Consumer<T> report) {
        this.ticks = ticks;
        this.report = report;
    }

    /** Called with each tick, with null if there is nothing to report. */
    void tick(@Nullable T message) {
        unchangedTicks = Objects.equals(message, current) ? unchangedTicks + 1 : 1;
        current = message;
        if (message != null && unchangedTicks == ticks) {
            report.accept(message);
        }
    }
}
