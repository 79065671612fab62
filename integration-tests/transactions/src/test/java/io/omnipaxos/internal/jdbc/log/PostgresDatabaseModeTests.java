package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.PostgresServer;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs on Debian's PostgreSQL, or the {@code postgres} program that {@code POSTGRES_SERVER} names. */
class PostgresDatabaseModeTests extends DatabaseServerContract {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    @Override
    DatabaseServer server() {
        return SERVER;
    }

    @Override
    void dropKey(String table) {
        jdbc().execute("ALTER TABLE " + prefix + table + " DROP CONSTRAINT " + prefix + table + "_pkey");
    }
}
