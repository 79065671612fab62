package io.omnipaxos.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.StaleTokenException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** H2 behind a driver that emulates other databases. The stored token is 7. */
class FencingDriverTests {

    private final JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:drivers", "sa", "");
    private final JdbcTemplate direct = new JdbcTemplate(pool);
    private final DataSource driver = emulate(DataSource.class, pool);
    private final List<String> statements = new ArrayList<>();
    private String product = "H2";
    private int updateCount = -1;
    private boolean ignoresUpdates;
    private SQLException lockingReadFailure;

    @BeforeEach
    void createTable() {
        direct.execute("create table fencing_token (resource varchar(200) primary key, token bigint not null)");
        direct.execute("insert into fencing_token values ('settlement', 7)");
    }

    @AfterEach
    void dropTable() {
        pool.dispose();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1, -2})
    void readsTheTokenWithoutAPositiveUpdateCount(int count) {
        updateCount = count;

        assertFencing();
    }

    @Test
    void sendsNoSelectForUpdateToSqlServer() {
        product = "Microsoft SQL Server";

        assertFencing();

        assertThat(statements).noneMatch(sql -> sql.contains("for update"));
    }

    @Test
    void recognizesSqlServerUnderAnotherProductName() {
        lockingReadFailure = new SQLException("only for cursors", "S0001", 1003);

        assertFencing();
    }

    @Test
    void failsWhenTheLockingReadFails() {
        lockingReadFailure = new SQLException("deadlock", "40001");

        assertThatThrownBy(() -> claim("settlement", 7)).hasCause(lockingReadFailure);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1})
    void failsWhenTheUpdateHadNoEffect(int count) {
        updateCount = count;
        ignoresUpdates = true;

        assertThatIllegalStateException()
                .isThrownBy(() -> claim("settlement", 9))
                .withMessageContaining("still has token 7");
    }

    @Test
    void quotesTheReservedWordOnOracle() {
        product = "Oracle";
        updateCount = 0;

        assertFencing();

        assertThat(statements)
                .allMatch(sql -> sql.contains("where \"RESOURCE\" = ?") || sql.contains("(\"RESOURCE\", token)"));
    }

    private void assertFencing() {
        assertThatExceptionOfType(StaleTokenException.class).isThrownBy(() -> claim("settlement", 3));
        claim("missing", 9);
        claim("settlement", 7);
        claim("settlement", 9);
        assertThat(direct.queryForList("select token from fencing_token", Long.class))
                .containsExactly(9L, 9L);
    }

    private void claim(String resource, long token) {
        FakeLeadership leadership = new FakeLeadership().lead(token);
        FencingToken fencing = new FencingToken(leadership, new JdbcTemplate(driver), FencingToken.DEFAULT_TABLE);
        leadership.call(admitted -> {
            new TransactionTemplate(new JdbcTransactionManager(driver))
                    .executeWithoutResult(status -> fencing.claim(resource));
            return admitted;
        });
    }

    private <T> T emulate(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
                    try {
                        return switch (method.getName()) {
                            case "equals" -> self == args[0];
                            case "getConnection", "getMetaData" ->
                                emulate(method.getReturnType(), method.invoke(target, args));
                            case "getDatabaseProductName" -> product;
                            case "prepareStatement" -> {
                                statements.add((String) args[0]);
                                if (lockingReadFailure != null
                                        && args[0].toString().endsWith("for update")) {
                                    throw lockingReadFailure;
                                }
                                yield emulate(PreparedStatement.class, method.invoke(target, args));
                            }
                            case "executeUpdate" -> {
                                if (!ignoresUpdates) {
                                    method.invoke(target, args);
                                }
                                yield updateCount;
                            }
                            default -> method.invoke(target, args);
                        };
                    } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                    }
                }));
    }
}
