package io.omnipaxos.exploration;

import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Notice;

/**
 * A read index covers every entry that any node had applied when the read began. Otherwise a client could miss its own write. The
 * client uses that number of entries as the number of its request.
 */
final class FreshReads implements Observer {

    @Override
    public void stepped(Node node, Effects effects) {
        for (Notice notice : effects.notices()) {
            if (notice instanceof Notice.ReadIndex read && read.index() >= 0 && read.index() < read.number()) {
                throw new Violation("Stale read: " + node + " may read at index " + read.index() + ", although "
                        + read.number() + " entries were decided before");
            }
        }
    }
}
