package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.internal.slots.SlotChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** The text and the values of the statements on the lock table. Tables have their default names. */
final class SlotStatements {

    /** The kind of a slot among the rows of a poll. */
    static final int POLLED = 5;

    /** The kind of the row that a PostgreSQL standby adds to a poll. It can show two commits in another order than the primary. */
    static final int STANDBY = 6;

    private final StringBuilder text = new StringBuilder();
    private final List<Object> values = new ArrayList<>();

    private SlotStatements() {}

    String text() {
        return text.toString();
    }

    Object[] values() {
        return values.toArray();
    }

    /** Inserts the missing slots. Like the other inserts, it fails on PostgreSQL while the table lacks its key. */
    static SlotStatements create(Platform platform, String cluster) {
        SlotStatements insert = new SlotStatements()
                .add("INSERT INTO omnipaxos_lock (cluster_id, slot_number, claim_id, token, holder) ");
        int last = Slot.COUNT - 1;
        switch (platform) {
            case POSTGRESQL ->
                insert.add(
                        "SELECT ?, n, 0, 0, '' FROM generate_series(0, " + last
                                + ") n ON CONFLICT (cluster_id, slot_number) DO NOTHING",
                        cluster);
            case H2 ->
                insert.add(
                        "SELECT ?, \"X\", 0, 0, X'' FROM SYSTEM_RANGE(0, " + last
                                + ") WHERE \"X\" NOT IN (SELECT slot_number FROM omnipaxos_lock WHERE cluster_id = ?)",
                        cluster,
                        cluster);
            case MYSQL -> {
                for (int number = 0; number <= last; number++) {
                    insert.add((number == 0 ? "VALUES" : ",") + " (?, " + number + ", 0, 0, '')", cluster);
                }
                insert.add(" ON DUPLICATE KEY UPDATE cluster_id = cluster_id");
            }
        }
        return insert;
    }

    /**
     * The server evaluates the condition and the new token on the latest version of a row, once it has locked it. MySQL assigns
     * from left to right, so {@code claim_id} comes last. Only on PostgreSQL do the application's transactions lock slots, so only
     * there the statement must not wait.
     */
    static SlotStatements change(Platform platform, String cluster, List<SlotChange> changes) {
        SlotStatements update = new SlotStatements()
                .add("UPDATE omnipaxos_lock SET token = CASE WHEN claim_id = 0 THEN GREATEST(token + 1, ")
                .choose(platform, "BIGINT", changes, change -> change.next().token())
                .add(") ELSE token END, holder = ")
                .choose(platform, "VARBINARY", changes, change -> change.next().holder())
                .add(", claim_id = ")
                .choose(platform, "BIGINT", changes, change -> change.next().claim());
        if (platform == Platform.POSTGRESQL) {
            // By address, because the server scans a table without statistics for a list of unknown length.
            update.add(" WHERE ctid = ANY (ARRAY(SELECT ctid FROM omnipaxos_lock");
        }
        return update.add(" WHERE cluster_id = ? AND slot_number IN ", cluster)
                .list(changes.stream().map(SlotChange::number).toList())
                .add(" AND claim_id = ")
                .choose(platform, "BIGINT", changes, SlotChange::expected)
                .add(platform == Platform.POSTGRESQL ? " FOR UPDATE SKIP LOCKED))" : "");
    }

    /** Precedes the other parts of a poll. */
    static SlotStatements read(Platform platform, String cluster, Collection<Integer> numbers, boolean allTaken) {
        // PostgreSQL would visit each slot through the index, which is slower than reading the table.
        String clusterId = allTaken && platform == Platform.POSTGRESQL ? "cluster_id || ''" : "cluster_id";
        return new SlotStatements()
                .add("SELECT " + POLLED + ", slot_number, claim_id, token, holder FROM omnipaxos_lock")
                .add(
                        " WHERE " + clusterId + " = ? AND (" + (allTaken ? "claim_id <> 0 OR " : "")
                                + "slot_number IN ",
                        cluster)
                .list(numbers)
                .add(") UNION ALL ")
                .add(
                        platform == Platform.POSTGRESQL
                                ? "SELECT " + STANDBY + ", 0, 0, 0, NULL WHERE pg_is_in_recovery() UNION ALL "
                                : "");
    }

    SlotStatements add(String more, Object... moreValues) {
        text.append(more);
        Collections.addAll(values, moreValues);
        return this;
    }

    private SlotStatements list(Collection<Integer> numbers) {
        return add("(?" + ", ?".repeat(numbers.size() - 1) + ")", numbers.toArray());
    }

    /** H2 cannot infer the type of a parameter in a case expression. */
    private SlotStatements choose(
            Platform platform, String type, List<SlotChange> changes, Function<SlotChange, Object> value) {
        String when = platform == Platform.H2 ? " WHEN ? THEN CAST(? AS " + type + ")" : " WHEN ? THEN ?";
        add("CASE slot_number");
        changes.forEach(change -> add(when, change.number(), value.apply(change)));
        return add(" END");
    }
}
