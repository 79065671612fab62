package io.omnipaxos.faults.outbox;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The numbers of rows that a relay has not delivered, and has delivered again. */
public record Damage(long lost, long duplicated) {

    public static final Damage NONE = new Damage(0, 0);

    /** @param due the ids that have left the outbox */
    public static Damage of(List<Long> due, List<Long> delivered) {
        Set<Long> distinct = new HashSet<>(delivered);
        return new Damage(
                due.stream().filter(id -> !distinct.contains(id)).count(), delivered.size() - distinct.size());
    }

    public Damage since(Damage earlier) {
        return new Damage(lost - earlier.lost, duplicated - earlier.duplicated);
    }
}
