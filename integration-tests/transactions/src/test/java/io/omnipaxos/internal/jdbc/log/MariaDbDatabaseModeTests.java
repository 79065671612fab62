package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.MariaDbServer;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs on Debian's MariaDB, or with MySQL's driver on the {@code mysqld} program that {@code MYSQL_SERVER} names. */
class MariaDbDatabaseModeTests extends DatabaseServerContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    DatabaseServer server() {
        return SERVER;
    }
}
