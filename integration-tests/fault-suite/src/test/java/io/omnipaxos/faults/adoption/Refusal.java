package io.omnipaxos.faults.adoption;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * An attempt that found ShedLock's lock taken.
 *
 * @param source the process, as in {@code node2.5}
 * @param instant in epoch milliseconds
 */
public record Refusal(String lock, String source, long instant) {

    public static void createTable(JdbcTemplate jdbc) {
        jdbc.execute("CREATE TABLE refusal (name VARCHAR(40), source VARCHAR(40), instant BIGINT)");
    }

    public static List<Refusal> read(JdbcTemplate jdbc) {
        return jdbc.query(
                "SELECT name, source, instant FROM refusal ORDER BY instant",
                (row, number) -> new Refusal(row.getString(1), row.getString(2), row.getLong(3)));
    }

    void write(JdbcTemplate jdbc) {
        jdbc.update("INSERT INTO refusal VALUES (?, ?, ?)", lock, source, instant);
    }
}
