package io.omnipaxos.faults.cluster;

import io.omnipaxos.fixtures.MariaDbServer;
import java.util.List;

/** One MariaDB or MySQL server. */
final class MariaDbDatabase extends ManagedDatabase {

    private final MariaDbServer server = new MariaDbServer("--performance-schema=OFF", "--max-connections=200");

    @Override
    public MariaDbServer server() {
        return server;
    }

    @Override
    public Tables tables() {
        return new Tables("mysql", PREFIX);
    }

    @Override
    String grant(String user) {
        return "GRANT SELECT, INSERT, UPDATE, DELETE ON *.* TO " + user;
    }

    @Override
    public void allowLogin(String user, boolean allowed) {
        server.execute("ALTER USER " + user + (allowed ? " ACCOUNT UNLOCK" : " ACCOUNT LOCK"));
    }

    @Override
    public List<String> openTransactions() {
        return server.query("SELECT CONCAT_WS(',', user, id, trx_started) FROM information_schema.innodb_trx"
                + " JOIN information_schema.processlist ON id = trx_mysql_thread_id WHERE user LIKE 'node%'");
    }

    @Override
    public void dump() {
        server.dump("dump.sql", CLAIM_TABLE, FENCE_TABLE);
    }

    /** The dump creates each table with its key and locks it while loading, so it has no incomplete stage to extend. */
    @Override
    public void restore(Runnable whileIncomplete) {
        server.load("dump.sql");
    }
}
