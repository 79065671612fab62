package io.omnipaxos.spring.shedlock;

import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;

/**
 * A ShedLock provider that takes each lock from the application's former provider, and then from an {@link OmniPaxosLockProvider}.
 * Providers do not see each other's locks, so deploy this one between a release with only the former and a release with only the latter.
 */
public final class MigratingLockProvider implements ExtensibleLockProvider {

    private final LockProvider former;
    private final LockProvider next;

    public MigratingLockProvider(LockProvider former, FencedLocks locks) {
        this.former = former;
        this.next = new OmniPaxosLockProvider(locks);
    }

    /** Acquires a lock if both providers grant it. A lock that only the former one grants is unlocked again. */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        return former.lock(configuration).flatMap(held -> {
            Optional<SimpleLock> second = Optional.empty();
            try {
                second = next.lock(configuration);
                return second.map(acquired -> new BothLocks(held, acquired));
            } finally {
                if (second.isEmpty()) {
                    held.unlock();
                }
            }
        });
    }

    /** An extension replaces a lock, and the caller unlocks this one if that throws. So it follows its parts. */
    private static final class BothLocks implements SimpleLock {

        private @Nullable SimpleLock first;
        private @Nullable SimpleLock second;

        BothLocks(SimpleLock first, SimpleLock second) {
            this.first = first;
            this.second = second;
        }

        /** A part that is still held after a refused extension protects the running work until it expires. */
        @Override
        public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
            first = first == null
                    ? null
                    : first.extend(lockAtMostFor, lockAtLeastFor).orElse(null);
            second = second == null
                    ? null
                    : second.extend(lockAtMostFor, lockAtLeastFor).orElse(null);
            return first == null || second == null ? Optional.empty() : Optional.of(this);
        }

        @Override
        public void unlock() {
            try {
                if (second != null) {
                    second.unlock();
                }
            } finally {
                if (first != null) {
                    first.unlock();
                }
            }
        }
    }
}
