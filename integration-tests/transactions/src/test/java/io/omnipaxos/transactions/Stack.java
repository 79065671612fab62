package io.omnipaxos.transactions;

import io.omnipaxos.transactions.Database.Product;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One application to test. */
record Stack(Work work, Access access, Pool pool, Threads threads, Product product) {

    enum Threads {
        PLATFORM,
        VIRTUAL
    }

    /** Adds stacks until each value has occurred with each value of every other column, and prefers the rarer values. */
    static List<Stack> coveringAllPairs(List<Stack> required) {
        List<Stack> candidates =
                all().stream().filter(stack -> stack.work.isTriedInAllPairs()).toList();
        Set<List<Object>> missing = new HashSet<>();
        candidates.forEach(stack -> missing.addAll(stack.pairs()));
        List<Stack> chosen = new ArrayList<>(required);
        chosen.forEach(stack -> stack.pairs().forEach(missing::remove));
        while (!missing.isEmpty()) {
            Comparator<Stack> byNewPairs = Comparator.comparingLong(
                    stack -> stack.pairs().stream().filter(missing::contains).count());
            Stack best = Collections.max(candidates, byNewPairs.thenComparing(stack -> -stack.sharedValues(chosen)));
            chosen.add(best);
            best.pairs().forEach(missing::remove);
        }
        return chosen;
    }

    private static List<Stack> all() {
        List<Stack> all = new ArrayList<>();
        for (Work work : Work.values()) {
            for (Access access : Access.values()) {
                for (Pool pool : Pool.values()) {
                    for (Threads threads : Threads.values()) {
                        for (Product product : Product.values()) {
                            all.add(new Stack(work, access, pool, threads, product));
                        }
                    }
                }
            }
        }
        return all;
    }

    private List<Object> values() {
        return List.of(work, access, pool, threads, product);
    }

    private long sharedValues(List<Stack> others) {
        return others.stream()
                .flatMap(other -> other.values().stream())
                .filter(values()::contains)
                .count();
    }

    private List<List<Object>> pairs() {
        List<Object> values = values();
        List<List<Object>> pairs = new ArrayList<>();
        for (int first = 0; first < values.size(); first++) {
            for (int second = first + 1; second < values.size(); second++) {
                pairs.add(List.of(values.get(first), values.get(second)));
            }
        }
        return pairs;
    }

    /** A strictly fenced transaction makes Hibernate connect at once, so only a lazy proxy lets it select its tenant later. */
    boolean selectsTenantLate() {
        return access == Access.LAZY_PROXY_WITH_ROUTING
                || (access == Access.DELAYED_JPA_WITH_ROUTING && !work.isStrict());
    }

    /** In database mode, the application's own commit verifies and releases a lock. MariaDB's other locks use marks. */
    boolean usesDatabaseMode() {
        return (work == Work.FENCED_LOCK || (work.bean == Work.BareLock.class && product == Product.POSTGRESQL))
                && !access.routes();
    }

    @Override
    public String toString() {
        return work + " " + access + " " + pool + " " + threads + " " + product;
    }
}
