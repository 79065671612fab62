package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.leadership.Tenure;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The beans that were notified of a leadership and not yet of its end. A destroyed bean is remembered for as long as it
 * is reachable, because the same instance may be initialized again. Thread-safe.
 */
final class ElectedBeans {

    private record Elected(WeakReference<Object> bean, Tenure tenure) {}

    private final List<Elected> elected = new ArrayList<>();

    /** Records the call of an elected or revoked callback. */
    synchronized void called(Callback callback, Tenure tenure) {
        elected.removeIf(entry -> entry.bean().refersTo(null) || entry.bean().refersTo(callback.target()));
        if (callback.kind() == CallbackKind.ELECTED) {
            elected.add(new Elected(new WeakReference<>(callback.target()), tenure));
        }
    }

    /** The leadership that the bean of this callback considers current, or null. */
    synchronized @Nullable Tenure tenureOf(Callback callback) {
        return elected.stream()
                .filter(entry -> entry.bean().refersTo(callback.target()))
                .map(Elected::tenure)
                .findFirst()
                .orElse(null);
    }
}
