package io.omnipaxos.faults.shop;

import io.omnipaxos.faults.outbox.Damage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.jdbc.core.JdbcTemplate;

/** The shop's data. No effect has a unique key, so repeated work leaves two rows. */
public final class ShopTables {

    static final List<String> TENANTS = List.of("a", "b", "c", "d", "e", "f");

    private final JdbcTemplate jdbc;

    public ShopTables(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    public void create() {
        jdbc.execute("""
                CREATE TABLE shop_item (id BIGSERIAL PRIMARY KEY, job TEXT);
                CREATE TABLE shop_effect (item BIGINT, source TEXT, written BIGINT);
                CREATE TABLE shop_export (tenant TEXT, due BIGINT);
                CREATE TABLE shop_sale (product INT, number BIGINT);
                CREATE INDEX ON shop_effect (item);
                CREATE INDEX ON shop_sale (product, number)
                """);
    }

    /** Gives each job a number of new items, and removes its former ones. */
    public void replaceItems(long items) {
        String[] jobs = ShopJob.ALL.stream().map(ShopJob::toString).toArray(String[]::new);
        jdbc.update("DELETE FROM shop_item");
        jdbc.update("INSERT INTO shop_item (job) SELECT job FROM unnest(?) job, generate_series(1, ?)", jobs, items);
    }

    public List<Long> openItems(ShopJob job) {
        return jdbc.queryForList(
                "SELECT id FROM shop_item WHERE job = ? AND NOT EXISTS (SELECT FROM shop_effect WHERE item = id) ORDER BY id",
                Long.class,
                job.toString());
    }

    void complete(long item, String source) {
        jdbc.update("INSERT INTO shop_effect VALUES (?, ?, ?)", item, source, System.currentTimeMillis());
    }

    void export(String tenant, Instant due) {
        jdbc.update("INSERT INTO shop_export VALUES (?, ?)", tenant, due.toEpochMilli());
    }

    /** Numbers the sales of a product, which is correct only under a lock. */
    void sell(int product) {
        jdbc.update(
                "INSERT INTO shop_sale SELECT ?, COALESCE(MAX(number), 0) + 1 FROM shop_sale WHERE product = ?",
                product,
                product);
    }

    public Damage damage(ShopJob job) {
        return Damage.of(
                jdbc.queryForList("SELECT id FROM shop_item WHERE job = ?", Long.class, job.toString()),
                jdbc.queryForList(
                        "SELECT id FROM shop_item JOIN shop_effect ON item = id WHERE job = ?",
                        Long.class,
                        job.toString()));
    }

    /** Returns when another process wrote its first item of a job, provided that the item has been committed. */
    public Optional<Instant> takeover(ShopJob job, String formerSource) {
        Long first = jdbc.queryForObject(
                "SELECT MIN(written) FROM shop_item JOIN shop_effect ON item = id WHERE job = ? AND source <> ?",
                Long.class,
                job.toString(),
                formerSource);
        return Optional.ofNullable(first).map(Instant::ofEpochMilli);
    }

    /** Returns when one of these processes last wrote an item of a job, or else when any process did. */
    public Instant lastWrite(ShopJob job, List<String> sources) {
        return Instant.ofEpochMilli(jdbc.queryForObject(
                "SELECT COALESCE(MAX(written) FILTER (WHERE source = ANY (string_to_array(?, ' '))), MAX(written))"
                        + " FROM shop_item JOIN shop_effect ON item = id WHERE job = ?",
                Long.class,
                String.join(" ", sources),
                job.toString()));
    }

    public boolean allTenantsExportedAfter(Instant time) {
        return jdbc.queryForList(
                        "SELECT DISTINCT tenant FROM shop_export WHERE due > ?", String.class, time.toEpochMilli())
                .containsAll(TENANTS);
    }

    public List<Map<String, Object>> repeatedExports() {
        return jdbc.queryForList("SELECT tenant, due FROM shop_export GROUP BY 1, 2 HAVING COUNT(*) > 1");
    }

    public List<Map<String, Object>> repeatedSales() {
        return jdbc.queryForList("SELECT product, number FROM shop_sale GROUP BY 1, 2 HAVING COUNT(*) > 1");
    }
}
