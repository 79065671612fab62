package io.omnipaxos.internal.jdbc.fencing.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jdbc.fencing.protocol.SessionSettings;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlKindTests {

    private static final List<String> PIECES = List.of(
            "'", "\"", "`", "$", "$a$", "--", "/*", "*/", "\n", ";", " ", "begin", "commit", "with", "\\", "\u00e9");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT 1 FOR UPDATE                                    | [READ]
            (select 1) union (select 2);                           | [READ]
            /* select */ Insert into t values ($1)                 | [WRITE]
            with gone as (delete from t returning *) table gone    | [WRITE]
            with "update" as (select 'insert') select 1            | [READ]
            insert into t values ('; begin', 'it''s; commit')      | [WRITE]
            do $body$ begin delete from t; commit; end $body$      | [OTHER]
            delete from t; begin                                   | [WRITE, BEGIN]
            start transaction; rollback to savepoint p; rollback   | [BEGIN, READ, ROLLBACK]
            commit work                                            | [COMMIT]
            rollback work and chain; commit and no chain           | [ROLLBACK, BEGIN, COMMIT]
            lock tables t write; unlock tables                     | [LOCK_TABLES, UNLOCK_TABLES]
            {call purge(?)}                                        | [OTHER]
            ; -- nothing                                           | []
            """)
    void onlyKeywordsCount(String script, String kinds) {
        assertThat(SqlKind.of(script)).hasToString(kinds);
    }

    @Test
    @Tag("seeded")
    void noTextFailsOrChangesTheKindAsALiteral() {
        long first = Long.getLong("from", 0);
        for (long seed = first; seed < first + 2000; seed++) {
            Random random = new Random(seed);
            String text = Stream.generate(() -> PIECES.get(random.nextInt(PIECES.size())))
                    .limit(random.nextInt(12))
                    .collect(Collectors.joining());

            assertThat(SqlKind.of(text)).as("seed %d", seed).hasSizeLessThanOrEqualTo(text.length());
            assertThat(SqlKind.of("update t set a = '" + text.replace("'", "''") + "'"))
                    .as("seed %d", seed)
                    .containsExactly(SqlKind.WRITE);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "10.11.7-MariaDB, false",
        "5.5.5-10.11.19-MariaDB-0+deb12u1, true",
        "11.3.2-MariaDB, false",
        "11.8.9-MariaDB-0+deb13u1 from Debian, true",
        "12.0.2-MariaDB-log, true",
        "12.0.2, false"
    })
    void snapshotIsolationIsKnownByTheVersion(String version, boolean exists) {
        assertThat(SessionSettings.hasSnapshotIsolation(version)).isEqualTo(exists);
    }
}
