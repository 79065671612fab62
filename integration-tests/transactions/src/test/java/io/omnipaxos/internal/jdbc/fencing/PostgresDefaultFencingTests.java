package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.spring.StaleTokenException;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.RowCallbackHandler;

@Tag("long")
class PostgresDefaultFencingTests extends DefaultFencingContract {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    @Override
    String url() {
        return SERVER.url(SERVER.administrator());
    }

    @Test
    void statementsThatCannotRunInATransactionGetNone() {
        jdbc.execute(
                "create procedure add_note() language plpgsql as 'begin insert into note values (1); commit; end'");

        work.leader(() -> {
            jdbc.update("vacuum note");
            jdbc.update("call add_note()");
        });

        assertThat(notes()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into note values (1) returning id",
                "with added as (insert into note values (1) returning id) select id from added"
            })
    void queryThatWritesIsFenced(String sql) {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leader(() -> {
                    successorReads();
                    jdbc.queryForObject(sql, Integer.class);
                }));

        assertThat(notes()).isEmpty();
    }

    @Test
    void chainedTransactionIsNotCommittedByItsWrite() {
        work.leader(() -> execute(
                "begin", "insert into note values (1)", "commit and chain", "insert into note values (2)", "rollback"));

        assertThat(notes()).containsExactly(1);
    }

    @Test
    void writeWhoseResultTheDriverRejectsIsKeptAsWithAutoCommit() {
        work.leader(() -> assertThatExceptionOfType(DataAccessException.class)
                .isThrownBy(() -> jdbc.update("insert into note values (1) returning id")));

        assertThat(notes()).containsExactly(1);
    }

    @Test
    void callbackForReturnedRowsFollowsTheCommit() {
        insert(1);
        Runnable requeue =
                () -> jdbc.query("delete from note returning id", (RowCallbackHandler) row -> insert(row.getInt(1)));

        work.leader(requeue);
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leader(() -> {
                    successorReads();
                    requeue.run();
                }));

        assertThat(notes()).containsExactly(1);
    }

    @Test
    void transactionThatBecomesReadOnlyAfterItsWriteFailsInsteadOfLosingIt() {
        assertThatExceptionOfType(DataAccessException.class)
                .isThrownBy(() -> work.leaderInTransaction(() -> {
                    insert(1);
                    jdbc.execute("set transaction read only");
                }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"role pg_monitor", "search_path to pg_catalog"})
    void transactionThatHidesTheTableIsFenced(String setting) {
        IntFunction<Runnable> hidden = id -> () -> {
            insert(id);
            jdbc.execute("set local " + setting);
        };

        work.leaderInTransaction(hidden.apply(1));
        work.lockedInTransaction(hidden.apply(2));
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> work.leaderInTransaction(() -> {
                    hidden.apply(3).run();
                    successorReads();
                }));

        assertThat(notes()).containsExactly(1, 2);
    }
}
