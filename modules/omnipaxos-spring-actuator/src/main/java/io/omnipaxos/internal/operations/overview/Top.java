package io.omnipaxos.internal.operations.overview;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Stream;

/** Keeps the first elements in an order, and counts all of them, without sorting or storing the rest. */
final class Top<T> {

    private final int size;
    private final Comparator<? super T> order;
    private final Queue<T> lastFirst;
    private int seen;

    Top(int size, Comparator<? super T> order) {
        this.size = size;
        this.order = order;
        this.lastFirst = new PriorityQueue<>((first, second) -> order.compare(second, first));
    }

    static <T> Top<T> of(Stream<T> elements, int size, Comparator<? super T> order) {
        Top<T> top = new Top<>(size, order);
        elements.forEach(top::add);
        return top;
    }

    void add(T element) {
        seen++;
        if (lastFirst.size() < size) {
            lastFirst.add(element);
        } else if (size > 0 && order.compare(element, lastFirst.element()) < 0) {
            lastFirst.remove();
            lastFirst.add(element);
        }
    }

    int seen() {
        return seen;
    }

    List<T> sorted() {
        return lastFirst.stream().sorted(order).toList();
    }
}
