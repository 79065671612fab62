package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.operations.overview.Problem.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Selects the problems to show. The kinds take turns, so that many problems of one kind cannot hide another kind. */
final class ProblemList {

    private final int limit;
    private final Map<Kind, Top<Problem>> byKind = new EnumMap<>(Kind.class);

    ProblemList(int limit) {
        this.limit = limit;
    }

    void add(Problem problem) {
        byKind.computeIfAbsent(problem.kind(), kind -> new Top<>(limit, Problem.OLDEST_FIRST))
                .add(problem);
    }

    int count() {
        return byKind.values().stream().mapToInt(Top::seen).sum();
    }

    List<Problem> first() {
        List<List<Problem>> kinds = byKind.values().stream().map(Top::sorted).toList();
        return IntStream.range(0, limit)
                .boxed()
                .flatMap(rank ->
                        kinds.stream().filter(kind -> rank < kind.size()).map(kind -> kind.get(rank)))
                .limit(limit)
                .sorted(Problem.OLDEST_FIRST)
                .toList();
    }
}
