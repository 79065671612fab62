package io.omnipaxos.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.fixtures.MariaDbServer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class MariaDbFencedTransactionTests extends ServerTransactionContract {

    @RegisterExtension
    static final MariaDbServer SERVER = new MariaDbServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    @Test
    void rerunEndsTheTransactionOfAPausedFormerHolder() {
        assertThatExceptionOfType(RuntimeException.class)
                .isThrownBy(() -> job("bill", new AtomicBoolean(), () -> {
                    increment();
                    elect();
                    elsewhere(() -> job("bill", new AtomicBoolean(), this::increment))
                            .join();
                }));

        assertThat(amount()).isOne();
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

    private long taggedSessions() {
        return outside.queryForObject(
                "select count(*) from omnipaxos_fence, information_schema.processlist"
                        + " where is_used_lock(concat('omnipaxos:', lower(hex(incarnation)), ':', id))",
                Long.class);
    }
}
