package io.omnipaxos.internal.service.session;

import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lets all names with the same candidates share one map, so that the size of a name does not grow with the number of nodes. */
final class CandidateSets {

    private final Map<SortedMap<Long, Candidacy>, Shared> sets = new LinkedHashMap<>();

    /** The candidates of some names, by session. */
    static final class Shared {

        final SortedMap<Long, Candidacy> bySession;
        private int names;

        private Shared(SortedMap<Long, Candidacy> bySession) {
            this.bySession = Collections.unmodifiableSortedMap(bySession);
        }
    }

    /** Adds a name with these candidates, which the caller must not change afterwards. */
    Shared acquire(SortedMap<Long, Candidacy> candidates) {
        Shared shared = sets.computeIfAbsent(candidates, Shared::new);
        shared.names++;
        return shared;
    }

    void release(Shared shared) {
        if (--shared.names == 0) {
            sets.remove(shared.bySession);
        }
    }

    /** Returns the candidates of a name after one session has changed its candidacy. */
    Shared change(Shared before, long session, Candidacy candidacy) {
        if (before.bySession.getOrDefault(session, Candidacy.NONE) == candidacy) {
            return before;
        }
        SortedMap<Long, Candidacy> after = new TreeMap<>(before.bySession);
        if (candidacy == Candidacy.NONE) {
            after.remove(session);
        } else {
            after.put(session, candidacy);
        }
        release(before);
        return acquire(after);
    }
}
