package io.omnipaxos.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.spring.FakeLeadership;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
@Tag("gate")
class MariaDbFencedTransactionTests extends ServerTransactionContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    /** The server would notice a closed connection in {@code sleep}. */
    @Override
    String slowQuery() {
        return "select benchmark(10000000000, sha2('x', 256))";
    }

    @Override
    String slowSessions() {
        return "select count(*) from information_schema.processlist where info like 'select benchmark%'";
    }

    @Test
    void tagEndsWithItsTransaction() {
        work.fenced(() -> assertThat(taggedSessions()).isOne());
        assertThat(taggedSessions()).isZero();

        assertThatExceptionOfType(ArithmeticException.class)
                .isThrownBy(() -> work.fenced(() -> {
                    throw new ArithmeticException();
                }));
        assertThat(taggedSessions()).isZero();
    }

    @Test
    void tagOfAReadOnlyTransactionEndsWithMySqlsDriver() {
        try (HikariDataSource other = new HikariDataSource()) {
            other.setJdbcUrl(url().replace("jdbc:mariadb", "jdbc:mysql") + "&useLocalSessionState=true");
            other.setMaximumPoolSize(1);
            Applications.on(other, new FakeLeadership().lead(tokens.get()))
                    .withBean(FakeLocks.class)
                    .withBean(Work.class)
                    .run(application -> {
                        application
                                .getBean(Work.class)
                                .readOnly(() -> assertThat(taggedSessions()).isOne());

                        assertThat(taggedSessions()).isZero();
                    });
        }
    }

    private long taggedSessions() {
        return outside.queryForObject(
                "select count(*) from omnipaxos_fence, information_schema.processlist"
                        + " where is_used_lock(concat('omnipaxos:', lower(hex(incarnation)), ':', id))",
                Long.class);
    }
}
