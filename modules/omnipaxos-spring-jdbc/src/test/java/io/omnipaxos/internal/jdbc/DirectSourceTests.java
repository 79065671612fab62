package io.omnipaxos.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

class DirectSourceTests {

    private volatile Credentials current = Credentials.of("OLD", "one");

    @Test
    void usesTheCurrentCredentialsOfAProvider() throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setCredentialsProvider(() -> current);

            assertThat(userAfterRotation(pool)).isEqualTo("NEW");
        }
    }

    @Test
    void usesTheCurrentCredentialsOfASubclass() throws SQLException {
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public Credentials getCredentials() {
                return current;
            }
        }) {
            assertThat(userAfterRotation(pool)).isEqualTo("NEW");
        }
    }

    private String userAfterRotation(HikariDataSource pool) throws SQLException {
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        pool.setMaximumPoolSize(1);
        new JdbcTemplate(pool).execute("create user new password 'two' admin");
        DirectSource source = DirectSource.of(pool);
        current = Credentials.of("NEW", "two");
        try (Connection connection = source.connect()) {
            return connection.getMetaData().getUserName();
        }
    }
}
