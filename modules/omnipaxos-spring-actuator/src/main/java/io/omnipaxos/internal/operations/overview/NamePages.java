package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.operations.overview.Problem.Kind;
import io.omnipaxos.internal.operations.overview.Problem.Severity;
import io.omnipaxos.internal.spring.observation.CachedScan;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the named leaderships. */
public final class NamePages {

    private static final int MAX_CANDIDATES = 5;
    private static final int MAX_WORK = 3;
    private static final List<String> SORTS = List.of("state", "name", "holder");

    /** See {@link NameStatus}. */
    @StableJson
    record Name(
            String name,
            @Nullable Node holder,
            @Nullable Long fencingToken,
            List<Node> candidates,
            int candidateCount,
            List<String> runningWork) {}

    private record Scan(List<NameStatus> names, List<String> vacant, Map<Long, Long> holdersByToken) {}

    private final CachedScan<Scan> scan;

    public NamePages(Leaderships leaderships) {
        this.scan = new CachedScan<>(
                () -> scan(leaderships.status()), found -> found.names().size());
    }

    private static Scan scan(List<NameStatus> names) {
        List<String> vacant = new ArrayList<>();
        Map<Long, Long> holders = new HashMap<>();
        for (NameStatus name : names) {
            if (name.holder() != null) {
                holders.put(name.fencingToken(), name.holder());
            } else if (name.declared()) {
                vacant.add(name.name());
            }
        }
        return new Scan(names, vacant, holders);
    }

    /** Returns the names that this node has declared and that have no holder, sorted. */
    public List<String> vacant() {
        return scan.get().vacant();
    }

    int count() {
        return scan.get().names().size();
    }

    /** Returns the pid of each name's holder by its token. */
    Map<Long, Long> holdersByToken() {
        return scan.get().holdersByToken();
    }

    Stream<Problem> problems() {
        return vacant().stream()
                .map(name -> Problem.of(
                                Kind.NAME_VACANT,
                                Severity.ERROR,
                                "no node holds it, so its work does not run. Check that a running node may hold it",
                                null)
                        .onName(name));
    }

    Page<Name> read(Query query, Nodes nodes) {
        Comparator<NameStatus> first = switch (query.choice("sort", SORTS)) {
            case "state" -> Comparator.comparing(name -> name.holder() != null);
            case "holder" ->
                Comparator.comparing(name ->
                        name.holder() == null ? "" : nodes.of(name.holder()).name());
            default -> Comparator.comparing(NameStatus::name);
        };
        Predicate<String> filter = query.filter();
        return Page.of(
                        scan.get().names().stream().filter(name -> filter.test(name.name())),
                        first.thenComparing(NameStatus::name),
                        query)
                .map(name -> new Name(
                        name.name(),
                        nodes.orNull(name.holder()),
                        name.holder() == null ? null : name.fencingToken(),
                        name.candidates().stream()
                                .limit(MAX_CANDIDATES)
                                .map(nodes::of)
                                .toList(),
                        name.candidates().size(),
                        name.runningWork().stream().limit(MAX_WORK).toList()));
    }
}
