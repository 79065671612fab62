package io.omnipaxos.internal.jdbc.fencing.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@link FenceProtocol} in every order of its statements and lease checks. The holder of token 1 has two transactions and can lose
 * the lock at any moment. Token 2 then has one. Both delete their row, and a sweep runs at any time. An actor is paused by replaying
 * the results of its earlier steps, so the search needs no threads.
 */
class FenceInterleavingTests {

    private static final Resource LOCK = Resource.of("cluster", Resource.Kind.LOCK, "key");

    private enum Defect {
        NONE,
        NO_RAISE,
        NO_LEASE_CHECK,
        ANY_MARK_OF_THE_TOKEN,
        NO_VERIFICATION,
        NO_ROW_LOCK,
        SAME_INCARNATION,
        UNCONDITIONAL_UPDATE,
        UNCONDITIONAL_DELETE,
        SWEEP_OF_LIVE_ROWS,
        NO_SWEEP
    }

    private enum Violation {
        LATE_COMMIT,
        HOLDER_REFUSED,
        ROW_LEFT
    }

    private enum Actor {
        FIRST(1),
        FIRST_AGAIN(1),
        SUCCESSOR(2),
        SWEEP(0);

        final long token;

        Actor(long token) {
            this.token = token;
        }
    }

    /**
     * @param holder 1, then 2, then 3 once both have ended
     * @param newestReader the highest token under which a transaction has read
     * @param results for each actor, what its steps have returned; a finished actor has none
     */
    private record State(
            Optional<Mark> row,
            Set<Actor> rowLocks,
            long holder,
            long newestReader,
            List<Optional<List<Object>>> results) {}

    @Test
    @Tag("long")
    void noOrderLetsAFormerHolderCommitOrRefusesALiveOne() throws SQLException {
        Search search = new Search(Defect.NONE, false);

        assertThat(search.run(null)).isEmpty();
        assertThat(search.seen).hasSizeGreaterThan(10_000);
        assertThat(search.committers).containsExactly(Actor.FIRST, Actor.FIRST_AGAIN, Actor.SUCCESSOR);
    }

    @Test
    @Tag("long")
    void replacingTokensOfAnEarlierClusterIsAsSafe() throws SQLException {
        Search search = new Search(Defect.NONE, true);

        assertThat(search.run(null)).isEmpty();
        assertThat(search.committers).contains(Actor.FIRST, Actor.SUCCESSOR);
    }

    @ParameterizedTest
    @CsvSource({
        "NO_RAISE, LATE_COMMIT",
        "NO_LEASE_CHECK, LATE_COMMIT",
        "ANY_MARK_OF_THE_TOKEN, LATE_COMMIT",
        "NO_VERIFICATION, LATE_COMMIT",
        "NO_ROW_LOCK, LATE_COMMIT",
        "SAME_INCARNATION, LATE_COMMIT",
        "UNCONDITIONAL_UPDATE, HOLDER_REFUSED",
        "UNCONDITIONAL_DELETE, HOLDER_REFUSED",
        "SWEEP_OF_LIVE_ROWS, HOLDER_REFUSED",
        "NO_SWEEP, ROW_LEFT"
    })
    void everyStepIsNeeded(Defect defect, Violation expected) throws SQLException {
        assertThat(new Search(defect, defect == Defect.UNCONDITIONAL_UPDATE).run(expected))
                .contains(expected);
    }

    private static final class Search {

        final Set<State> seen = new HashSet<>();
        final Set<Actor> committers = new TreeSet<>();
        final Set<Violation> violations = new TreeSet<>();
        final Defect defect;
        final boolean tokensRestart;

        Search(Defect defect, boolean tokensRestart) {
            this.defect = defect;
            this.tokensRestart = tokensRestart;
        }

        Set<Violation> run(Violation wanted) throws SQLException {
            Optional<List<Object>> unstarted = Optional.of(List.of());
            Optional<Mark> leftover = tokensRestart ? Optional.of(new Mark(99, 99)) : Optional.empty();
            Deque<State> open = new ArrayDeque<>();
            open.push(new State(leftover, Set.of(), 1, 0, List.of(unstarted, unstarted, unstarted, unstarted)));
            while (!open.isEmpty() && (wanted == null || !violations.contains(wanted))) {
                State state = open.pop();
                if (!seen.add(state)) {
                    continue;
                }
                if (state.holder() < 3) {
                    open.push(new State(
                            state.row(), state.rowLocks(), state.holder() + 1, state.newestReader(), state.results()));
                } else if (state.results().stream().allMatch(Optional::isEmpty) && !tokensRestart) {
                    checkFinalSweep(state);
                }
                for (Actor actor : Actor.values()) {
                    if (state.results().get(actor.ordinal()).isPresent() && state.holder() >= actor.token) {
                        open.push(new Execution(this, state, actor, 1).next());
                    }
                }
            }
            return violations;
        }

        private void checkFinalSweep(State state) throws SQLException {
            if (new Execution(this, state, Actor.SWEEP, Integer.MAX_VALUE)
                    .next()
                    .row()
                    .isPresent()) {
                violations.add(Violation.ROW_LEFT);
            }
        }
    }

    private static final class Pause extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Pause() {
            super(null, null, false, false);
        }
    }

    /** Replays an actor's earlier steps, and executes the next ones on the state. */
    private static final class Execution implements FenceRows {

        private final Search search;
        private final Defect defect;
        private final State before;
        private final Actor actor;
        private final List<Object> results;
        private final Set<Actor> rowLocks;
        private Optional<Mark> row;
        private long newestReader;
        private int position;
        private int newSteps;

        Execution(Search search, State state, Actor actor, int newSteps) {
            this.search = search;
            this.defect = search.defect;
            this.before = state;
            this.actor = actor;
            this.results = new ArrayList<>(state.results().get(actor.ordinal()).orElse(List.of()));
            this.rowLocks = new HashSet<>(state.rowLocks());
            this.row = state.row();
            this.newestReader = state.newestReader();
            this.newSteps = newSteps;
        }

        State next() throws SQLException {
            List<Optional<List<Object>>> all = new ArrayList<>(before.results());
            try {
                act();
                all.set(actor.ordinal(), Optional.empty());
            } catch (Pause paused) {
                all.set(actor.ordinal(), Optional.of(results));
            }
            return new State(row, rowLocks, before.holder(), newestReader, all);
        }

        private void act() throws SQLException {
            if (actor == Actor.SWEEP) {
                if (defect != Defect.NO_SWEEP) {
                    FenceProtocol.sweep(
                            this,
                            "cluster",
                            token -> defect == Defect.SWEEP_OF_LIVE_ROWS || step(() -> token < before.holder()));
                }
                return;
            }
            try {
                transact();
            } catch (StaleGrantException refused) {
                step(() -> {
                    if (before.holder() == actor.token) {
                        search.violations.add(Violation.HOLDER_REFUSED);
                    }
                    return rowLocks.remove(actor);
                });
            }
            // The first holder's other transaction belongs to a task that has inherited the grant.
            if (actor != Actor.FIRST_AGAIN) {
                step(() -> blockIf(before.holder() == actor.token));
                delete(LOCK.id(), actor.token);
            }
        }

        private Mark raise(Predicate<Mark> isChecked) throws SQLException {
            return FenceProtocol.raise(
                    this,
                    LOCK,
                    actor.token,
                    read(LOCK),
                    () -> defect == Defect.NO_LEASE_CHECK || step(() -> before.holder() == actor.token),
                    isChecked,
                    search.tokensRestart,
                    () -> defect == Defect.SAME_INCARNATION ? 0 : 100L * actor.ordinal() + position);
        }

        private void transact() throws SQLException {
            Mark ahead = raise(found -> false);
            // The second raise may come during a suspension, which hides from the holder whether it has a successor.
            Mark mark = actor == Actor.FIRST
                    ? raise(found ->
                            defect == Defect.ANY_MARK_OF_THE_TOKEN ? found.token() == actor.token : found.equals(ahead))
                    : ahead;
            step(() -> {
                newestReader = Math.max(newestReader, actor.token);
                return true;
            });
            if (defect != Defect.NO_VERIFICATION) {
                FenceProtocol.verify(this, LOCK, mark);
            }
            step(() -> {
                if (newestReader > actor.token) {
                    search.violations.add(Violation.LATE_COMMIT);
                }
                search.committers.add(actor);
                return rowLocks.remove(actor);
            });
        }

        @SuppressWarnings("unchecked")
        private <T> T step(Supplier<T> action) {
            if (position == results.size()) {
                if (newSteps-- == 0) {
                    throw new Pause();
                }
                results.add(action.get());
            }
            return (T) results.get(position++);
        }

        private static boolean blockIf(boolean mustWait) {
            if (mustWait) {
                throw new Pause();
            }
            return true;
        }

        private boolean write(boolean applies, Optional<Mark> content) {
            if (applies && blockIf(!rowLocks.isEmpty())) {
                row = content;
            }
            return applies;
        }

        @Override
        public Mark read(Resource resource) {
            return step(() -> row).orElse(null);
        }

        @Override
        public Mark readAndLock(Resource resource) {
            return step(() -> {
                        if (row.isPresent() && defect != Defect.NO_ROW_LOCK) {
                            rowLocks.add(actor);
                        }
                        return row;
                    })
                    .orElse(null);
        }

        @Override
        public boolean insert(Resource resource, Mark mark) {
            return step(() -> write(row.isEmpty(), Optional.of(mark)));
        }

        @Override
        public boolean replace(Resource resource, Mark expected, Mark mark) {
            return defect == Defect.NO_RAISE
                    || step(() -> write(
                            defect == Defect.UNCONDITIONAL_UPDATE || row.equals(Optional.of(expected)),
                            Optional.of(mark)));
        }

        @Override
        public void delete(String id, long token) {
            step(() -> write(
                    row.filter(mark -> defect == Defect.UNCONDITIONAL_DELETE || mark.token() == token)
                            .isPresent(),
                    Optional.empty()));
        }

        @Override
        public List<LockRow> locks(String clusterId) {
            return step(() -> row.stream()
                    .map(mark -> new LockRow(LOCK.id(), mark.token()))
                    .toList());
        }
    }
}
