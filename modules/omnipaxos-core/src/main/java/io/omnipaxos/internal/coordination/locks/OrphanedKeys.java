package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Frees the keys whose release has not reached the log before their session ended, and that are therefore kept for longer than
 * their holder last asked. The command names the acquisition, so it cannot affect a later holder. Used under the monitor.
 */
final class OrphanedKeys {

    private final Set<Orphan> orphans = new LinkedHashSet<>();
    private final Set<Orphan> sending = new LinkedHashSet<>();

    private record Orphan(String key, long token, long keepUntilMillis) {}

    /** Adds an acquisition that its holder has released, or that its caller never got. */
    void add(String key, long token, long keepUntilMillis) {
        orphans.add(new Orphan(key, token, keepUntilMillis));
    }

    void tick(Attachment attachment, LockTable table) {
        long now = attachment.wallMillis();
        for (Orphan orphan : List.copyOf(orphans)) {
            LockEntry lock = table.find(orphan.key());
            if (lock == null
                    || lock.token() != orphan.token()
                    || lock.keepUntilMillis() <= Math.max(now, orphan.keepUntilMillis())
                    || !table.isLevel3()) {
                orphans.remove(orphan);
            } else if (lock.session() == 0 && now >= orphan.keepUntilMillis() && sending.add(orphan)) {
                attachment.append(
                        new SessionCommand.RevokeLock(lock.key(), lock.token(), lock.keepUntilMillis(), now),
                        failure -> sending.remove(orphan));
            }
        }
    }
}
