package io.omnipaxos.faults.cluster;

import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.fixtures.Relay;
import java.util.List;

/** A PostgreSQL primary, and optionally a synchronous standby that replicates through a relay. */
public final class PostgresDatabase extends ManagedDatabase {

    private PostgresServer primary = new PostgresServer(
            "shared_buffers=16MB", "max_connections=200", "wal_keep_size=256MB", "wal_retrieve_retry_interval=200ms");
    private PostgresServer standby;
    private PostgresServer formerPrimary;
    private Relay replication;

    @Override
    public PostgresServer server() {
        return primary;
    }

    @Override
    public Tables tables() {
        return new Tables("postgresql", PREFIX);
    }

    @Override
    String grant(String user) {
        return "GRANT pg_read_all_data, pg_write_all_data TO " + user;
    }

    public void createStandby() {
        replication = new Relay(primary.port());
        standby = primary.createSynchronousStandby(replication.port());
    }

    public Relay replication() {
        return replication;
    }

    /** Makes the standby the primary. The former primary is left as it is. */
    public void promoteStandby() {
        standby.promote();
        formerPrimary = primary;
        primary = standby;
        standby = null;
    }

    /** Ends a node's sessions on the former primary. Commits that wait for the standby become visible there. */
    public void terminateFormerSessions(Node node) {
        formerPrimary.execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '" + node.name() + "'");
    }

    public void removeFormerPrimary() {
        formerPrimary.close();
        replication.close();
        formerPrimary = null;
    }

    @Override
    public void allowLogin(String user, boolean allowed) {
        primary.execute("ALTER USER " + user + (allowed ? " LOGIN" : " NOLOGIN"));
    }

    @Override
    public List<String> openTransactions() {
        return primary.query("SELECT concat_ws(',', usename, pid, xact_start) FROM pg_stat_activity"
                + " WHERE usename LIKE 'node%' AND xact_start IS NOT NULL");
    }

    @Override
    public void dump() {
        primary.client(
                        "pg_dump",
                        "--format=custom",
                        "--table=public.*",
                        "--exclude-table=" + CLAIM_TABLE,
                        "--exclude-table=" + FENCE_TABLE,
                        "--file=dump",
                        "postgres")
                .awaitSuccess();
    }

    /** Ignores the exit codes, because {@code pg_restore} continues after errors and the rules check the result. */
    @Override
    public void restore(Runnable whileIncomplete) {
        primary.client("pg_restore", "--clean", "--section=pre-data", "--section=data", "--dbname=postgres", "dump")
                .awaitExit();
        whileIncomplete.run();
        primary.client("pg_restore", "--section=post-data", "--dbname=postgres", "dump")
                .awaitExit();
    }

    @Override
    public void close() {
        if (formerPrimary != null) {
            formerPrimary.close();
        }
        if (standby != null) {
            standby.close();
        }
        if (replication != null) {
            replication.close();
        }
        super.close();
    }
}
