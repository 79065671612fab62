package io.omnipaxos.internal.spring.work;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.springframework.context.SmartLifecycle;

/**
 * A component that follows a leadership. Both operations block and are idempotent.
 *
 * @param description names the component in log messages
 * @param failed whether the started component has ended without being told to; false if that cannot be known
 */
public record GroupMember(
        String description, int phase, Runnable start, Runnable stop, BooleanSupplier running, BooleanSupplier failed) {

    public static GroupMember of(String description, SmartLifecycle component) {
        return new GroupMember(
                description,
                component.getPhase(),
                () -> start(component),
                () -> stop(component),
                component::isRunning,
                () -> false);
    }

    public GroupMember failedIf(BooleanSupplier condition) {
        return new GroupMember(description, phase, start, stop, running, condition);
    }

    /** Returns a member whose end is noticed only if the condition still holds afterwards. */
    GroupMember endsOnlyIf(BooleanSupplier condition) {
        return new GroupMember(
                description,
                phase,
                start,
                stop,
                () -> running.getAsBoolean() || !condition.getAsBoolean(),
                () -> failed.getAsBoolean() && condition.getAsBoolean());
    }

    public GroupMember beforeStart(Runnable action) {
        Runnable both = () -> {
            action.run();
            start.run();
        };
        return new GroupMember(description, phase, both, stop, running, failed);
    }

    private static void start(SmartLifecycle component) {
        if (!component.isRunning()) {
            component.start();
        }
    }

    private static void stop(SmartLifecycle component) {
        if (component.isRunning()) {
            CompletableFuture<Boolean> stopped = new CompletableFuture<>();
            component.stop(() -> stopped.complete(true));
            stopped.join();
        }
    }
}
