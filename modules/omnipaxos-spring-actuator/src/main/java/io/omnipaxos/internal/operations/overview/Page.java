package io.omnipaxos.internal.operations.overview;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** @param total the number of items that match the filter */
@StableJson
record Page<T>(int total, int offset, int limit, List<T> items) {

    private static final int DEFAULT_LIMIT = 25;
    private static final int MAX_LIMIT = 100;
    private static final int MAX_OFFSET = 1_000_000;

    /** @param order must have no ties, so that each item is on one page */
    static <T> Page<T> of(Stream<T> matches, Comparator<? super T> order, Query query) {
        int limit = limit(query);
        int offset = offset(query);
        Top<T> top = Top.of(matches, offset + limit, order);
        return new Page<>(
                top.seen(), offset, limit, top.sorted().stream().skip(offset).toList());
    }

    static int limit(Query query) {
        return query.number("limit", DEFAULT_LIMIT, 1, MAX_LIMIT);
    }

    static int offset(Query query) {
        return query.number("offset", 0, 0, MAX_OFFSET);
    }

    <R> Page<R> map(Function<T, R> mapper) {
        return new Page<>(total, offset, limit, items.stream().map(mapper).toList());
    }
}
