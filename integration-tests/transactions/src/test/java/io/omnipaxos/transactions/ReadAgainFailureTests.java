package io.omnipaxos.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.transactions.Access.Booking;
import io.omnipaxos.transactions.Stack.Threads;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Fails each JDBC call of a lock that reads its caller's entities again. */
@Tag("long")
@ExtendWith(Silence.class)
class ReadAgainFailureTests {

    @RegisterExtension
    static final Database DATABASE = new Database(Database.Product.POSTGRESQL);

    private static final String KEY = "booking";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailureLeavesNoLockConnectionOrSession(boolean inTransaction) throws SQLException {
        Stack stack =
                new Stack(Work.JOINS_CALLER, Access.JPA, Pool.HIKARI, Threads.PLATFORM, Database.Product.POSTGRESQL);
        long id = DATABASE.reserveIds();
        DATABASE.server().execute("insert into app.booking values (" + id + ")");
        try (Application application = new Application(stack, DATABASE)) {
            FencedLocks locks = application.bean(FencedLocks.class);
            EntityManagerFactory factory = application.entities().getEntityManagerFactory();
            Statistics sessions = factory.unwrap(SessionFactory.class).getStatistics();
            sessions.setStatisticsEnabled(true);
            Set<String> refusedAt = new HashSet<>();
            for (Fault.Kind kind : Fault.Kind.values()) {
                Fault fault = Fault.none();
                do {
                    Fault next = new Fault(kind, fault.position + 1);
                    Runnable request = () -> loadAndLock(application, id, next);
                    Throwable failure = catchThrowable(() -> inView(
                            factory,
                            inTransaction
                                    ? () -> application.transactions.executeWithoutResult(status -> request.run())
                                    : request));
                    fault = next;

                    if (failure != null) {
                        refusedAt.add(fault.failedCall());
                    }
                    assertThat(locks.tryLock(KEY)).as("%s", fault).hasValueSatisfying(lock -> lock.close());
                    assertThat(application.hasReturnedAllConnections())
                            .as("%s", fault)
                            .isTrue();
                    assertThat(sessions.getSessionCloseCount())
                            .as("%s", fault)
                            .isEqualTo(sessions.getSessionOpenCount());
                    assertThat(TransactionSynchronizationManager.getResourceMap())
                            .as("%s", fault)
                            .isEmpty();
                } while (fault.failedCall() != null);
            }
            assertThat(refusedAt).doesNotContainNull().anyMatch(call -> call.endsWith(".executeQuery"));
        }
    }

    private static void loadAndLock(Application application, long id, Fault fault) {
        assertThat(application.entities().find(Booking.class, id)).isNotNull();
        fault.arm();
        try {
            application.bean(FencedLocks.class).tryLock(KEY).orElseThrow().close();
        } finally {
            Fault.disarm();
        }
    }

    private static void inView(EntityManagerFactory factory, Runnable request) {
        try (EntityManager entities = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
            request.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }
}
