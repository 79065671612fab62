package io.omnipaxos.internal.service.session;

import io.omnipaxos.internal.node.apply.DataWriter;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionCommand.NameUpdate;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The candidates and the holder of each name. A name with a candidate is never vacant; one without either has no state. */
public final class NameTable {

    private final Tokens tokens;
    private final Supplier<SortedMap<Long, Session>> sessions;
    private final SessionTable.Listener listener;
    private final SortedMap<String, Name> names = new TreeMap<>();
    private final SortedMap<Long, Integer> loads = new TreeMap<>();
    private final CandidateSets sets = new CandidateSets();

    /** The name that was found last. Each change reads a name several times, and a search among many is most of its cost. */
    private @Nullable Name recent;

    /**
     * The holder of a name.
     *
     * @param pinned whether the name was moved here on request, and is therefore not rebalanced
     */
    public record Assignment(long session, long token, boolean pinned) {}

    private static final class Name {
        private final String text;
        private CandidateSets.Shared candidates;
        private @Nullable Assignment assignment;

        Name(String text, CandidateSets.Shared candidates) {
            // The node that declares the name keeps it too.
            this.text = text.intern();
            this.candidates = candidates;
        }
    }

    NameTable(Tokens tokens, Supplier<SortedMap<Long, Session>> sessions, SessionTable.Listener listener) {
        this.tokens = tokens;
        this.sessions = sessions;
        this.listener = listener;
    }

    /** Returns a sorted view of the names. */
    public Set<String> names() {
        return Collections.unmodifiableSet(names.keySet());
    }

    private @Nullable Name find(String name) {
        Name found = recent;
        if (found == null || !found.text.equals(name)) {
            found = names.get(name);
            recent = found;
        }
        return found;
    }

    public @Nullable Assignment assignment(String name) {
        Name known = find(name);
        return known == null ? null : known.assignment;
    }

    /** Returns the assignment of the name that has this token, if there is one. */
    public @Nullable Assignment withToken(long token) {
        return tokens.assignmentOf(token);
    }

    /** Returns the candidates by session. */
    public Map<Long, Candidacy> candidates(String name) {
        Name known = find(name);
        return known == null ? Collections.emptySortedMap() : known.candidates.bySession;
    }

    /** Returns a copy of the number of names that each session holds. Sessions without names are absent. */
    public SortedMap<Long, Integer> loads() {
        return new TreeMap<>(loads);
    }

    /** Returns the session that would get a name from its holder at these loads, or 0 if there is no other candidate. */
    public long successor(String name, long holder, Map<Long, Integer> assumedLoads) {
        long best = 0;
        Candidacy bestCandidacy = Candidacy.NONE;
        for (Map.Entry<Long, Candidacy> candidate : candidates(name).entrySet()) {
            long session = candidate.getKey();
            int order = candidate.getValue().compareTo(bestCandidacy);
            // Among equals the newest session wins, because a rolling update stops the old processes.
            if (session != holder
                    && (order > 0
                            || (order == 0
                                    && assumedLoads.getOrDefault(session, 0) <= assumedLoads.getOrDefault(best, 0)))) {
                best = session;
                bestCandidacy = candidate.getValue();
            }
        }
        return best;
    }

    /** Returns the newest session of a node that is a candidate for a name, or 0. */
    public long candidateOn(String name, long pid) {
        long newest = 0;
        for (long candidate : candidates(name).keySet()) {
            Session session = sessions.get().get(candidate);
            newest = session != null && session.pid() == pid ? candidate : newest;
        }
        return newest;
    }

    void update(long index, long session, NameUpdate update) {
        Name name = find(update.name());
        if (name == null) {
            name = new Name(update.name(), sets.acquire(new TreeMap<>()));
            names.put(name.text, name);
        }
        name.candidates = sets.change(name.candidates, session, update.candidacy());
        Assignment current = name.assignment;
        if (current != null && current.session() == session && current.token() == update.releasedToken()) {
            tokens.end(current.token());
            loads.computeIfPresent(session, (holder, load) -> load == 1 ? null : load - 1);
            name.assignment = null;
        }
        if (name.assignment == null) {
            assign(index, name, session, update);
        }
        if (name.assignment == null) {
            names.remove(name.text);
            sets.release(name.candidates);
            recent = null;
        }
        listener.nameChanged(name.text);
    }

    private void assign(long index, Name name, long sender, NameUpdate update) {
        long next = candidateOn(update.name(), update.successor());
        if (next == 0) {
            next = successor(update.name(), sender, loads);
        }
        if (next == 0 && name.candidates.bySession.containsKey(sender)) {
            next = sender;
        }
        if (next != 0) {
            name.assignment = new Assignment(next, tokens.issue(index), update.pinned() && next != sender);
            tokens.assign(name.assignment);
            loads.merge(next, 1, Integer::sum);
        }
    }

    void close(long index, long session) {
        List<NameUpdate> withdrawals = new ArrayList<>();
        names.forEach((name, state) -> {
            Assignment current = Objects.requireNonNull(state.assignment);
            if (current.session() == session || state.candidates.bySession.containsKey(session)) {
                withdrawals.add(new NameUpdate(name, Candidacy.NONE, current.token(), 0, false));
            }
        });
        withdrawals.forEach(withdrawal -> update(index, session, withdrawal));
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeInt(names.size());
        for (Map.Entry<String, Name> entry : names.entrySet()) {
            Name name = entry.getValue();
            Assignment assignment = Objects.requireNonNull(name.assignment);
            out.writeUTF(entry.getKey());
            DataWriter.writeLongs(out, assignment.session(), assignment.token());
            out.writeBoolean(assignment.pinned());
            out.writeInt(name.candidates.bySession.size());
            for (Map.Entry<Long, Candidacy> candidate : name.candidates.bySession.entrySet()) {
                out.writeLong(candidate.getKey());
                SessionCodec.writeConstant(out, candidate.getValue());
            }
        }
    }

    void readFrom(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            String text = in.readUTF();
            Assignment assignment = new Assignment(in.readLong(), in.readLong(), in.readBoolean());
            tokens.assign(assignment);
            loads.merge(assignment.session(), 1, Integer::sum);
            SortedMap<Long, Candidacy> candidates = new TreeMap<>();
            for (int count = in.readInt(); count > 0; count--) {
                candidates.put(in.readLong(), SessionCodec.readConstant(in, Candidacy.values()));
            }
            Name name = new Name(text, sets.acquire(candidates));
            name.assignment = assignment;
            names.put(name.text, name);
        }
    }
}
