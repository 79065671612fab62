package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.internal.jdbc.log.LockingReplicas.Replica;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each way of granting a lock. */
class FencedLocksTests {

    private static String h2() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    /** One node plays both replicas. The simulations of the core have several. */
    @Nested
    class InTheEmbeddedLog extends InTheDatabaseLog {

        @Override
        List<Replica> start(LockingReplicas all) {
            Replica only = all.start("omnipaxos.mode=embedded", "omnipaxos.storage.type=memory");
            return List.of(only, only);
        }
    }

    @Nested
    class InTheDatabaseLog extends WithTicketsOnH2 {

        @Override
        List<Replica> start(LockingReplicas all) {
            return List.of(all.start("omnipaxos.feature-level=3"), all.start("omnipaxos.feature-level=3"));
        }

        @Override
        boolean usesTickets() {
            return false;
        }
    }

    @Nested
    class WithTicketsOnH2 extends FencedLocksContract {

        @Override
        String url() {
            return h2();
        }
    }

    @Nested
    @Tag("long")
    class WithTicketsOnPostgres extends FencedLocksContract {

        @RegisterExtension
        static final PostgresServer SERVER = new PostgresServer();

        @Override
        String url() {
            return SERVER.url(SERVER.administrator());
        }
    }

    @Nested
    @Tag("long")
    class WithTicketsOnMariaDb extends FencedLocksContract {

        @RegisterExtension
        static final MariaDbServer SERVER = new MariaDbServer();

        @Override
        String url() {
            return SERVER.url(SERVER.administrator());
        }
    }
}
