package io.omnipaxos.transactions;

import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A server with the table {@code booking} in a default schema and in that of a tenant. A static JUnit extension. */
final class Database implements BeforeAllCallback, AfterAllCallback {

    static final String DEFAULT = "app";
    static final String TENANT = "tenant";

    /** The number of ids that {@link #reserveIds} reserves. */
    static final int IDS = 10;

    enum Product {
        POSTGRESQL,
        MARIADB
    }

    private final Product product;
    private final DatabaseServer server;
    private final AtomicLong lastId = new AtomicLong();
    private Connection observer;

    Database(Product product) {
        this.product = product;
        this.server = product == Product.POSTGRESQL
                ? new PostgresServer("fsync=off")
                : new MariaDbServer("--innodb-flush-log-at-trx-commit=0", "--skip-name-resolve");
    }

    @Override
    public void beforeAll(ExtensionContext context) throws SQLException {
        server.beforeAll(context);
        for (String schema : List.of(DEFAULT, TENANT)) {
            server.execute(
                    "create schema if not exists " + schema,
                    "create table " + schema + ".booking (id bigint primary key)");
        }
        observer = server.connect();
    }

    @Override
    public void afterAll(ExtensionContext context) throws SQLException {
        try (server) {
            if (observer != null) {
                observer.close();
            }
        }
    }

    /** @param readCommitted whether to override the default isolation of MariaDB */
    String url(String schema, boolean readCommitted) {
        String url = server.url(server.administrator());
        return product == Product.POSTGRESQL
                ? url + "&currentSchema=" + schema
                : url.replace("/app?", "/" + schema + "?")
                        + (readCommitted ? "&transactionIsolation=READ-COMMITTED" : "");
    }

    /** Returns the first of some unused ids. */
    long reserveIds() {
        return lastId.addAndGet(IDS);
    }

    /** Returns the committed ids of a reservation, relative to its first. */
    synchronized List<Integer> committed(String schema, long firstId) throws SQLException {
        List<Integer> ids = new ArrayList<>();
        try (Statement statement = observer.createStatement();
                ResultSet rows =
                        statement.executeQuery("select id from %s.booking where id between %d and %d order by id"
                                .formatted(schema, firstId, firstId + IDS - 1))) {
            while (rows.next()) {
                ids.add((int) (rows.getLong(1) - firstId));
            }
        }
        return ids;
    }

    DatabaseServer server() {
        return server;
    }
}
