package io.omnipaxos.faults.outbox;

import java.util.List;
import java.util.Locale;
import org.springframework.jdbc.core.JdbcTemplate;

/** The tables of each variant of the relay. Delivered rows have no key, so a repeated delivery leaves two rows. */
public enum Outbox {
    FENCED,
    UNFENCED,
    SHEDLOCK;

    static final int BATCH = 100;

    String pending() {
        return "outbox_" + name().toLowerCase(Locale.ROOT);
    }

    String delivered() {
        return "delivered_" + name().toLowerCase(Locale.ROOT);
    }

    public static void createTables(JdbcTemplate jdbc) {
        for (Outbox outbox : values()) {
            jdbc.execute("CREATE TABLE " + outbox.pending() + " (id BIGINT PRIMARY KEY)");
            jdbc.execute("CREATE TABLE " + outbox.delivered() + " (id BIGINT NOT NULL)");
        }
    }

    /** Returns the lowest pending id, or {@link Long#MAX_VALUE}. */
    public long oldest(JdbcTemplate jdbc) {
        Long id = jdbc.queryForObject("SELECT MIN(id) FROM " + pending(), Long.class);
        return id == null ? Long.MAX_VALUE : id;
    }

    /** Returns whether an open transaction has locked the oldest row. */
    public boolean isLocked(JdbcTemplate jdbc) {
        long id = oldest(jdbc);
        String probe = "SELECT id FROM " + pending() + " WHERE id = ? FOR UPDATE SKIP LOCKED";
        return id != Long.MAX_VALUE && jdbc.queryForList(probe, id).isEmpty() && oldest(jdbc) == id;
    }

    public List<Long> deliveries(JdbcTemplate jdbc) {
        return jdbc.queryForList("SELECT id FROM " + delivered(), Long.class);
    }
}
