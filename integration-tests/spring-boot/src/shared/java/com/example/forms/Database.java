package com.example.forms;

import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;

/** A transaction manager with a database of its own, which notes the transactions that Spring's advice begins. */
@SuppressWarnings("serial")
final class Database extends JdbcTransactionManager implements AutoCloseable {

    private final String name;
    final JdbcTemplate jdbc;

    Database(String name) {
        super(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
        this.name = name;
        this.jdbc = new JdbcTemplate(obtainDataSource());
        jdbc.execute("create table booking (id int)");
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
        if (definition instanceof TransactionAttribute) {
            Probe.note(name + " begins " + definition);
        }
        super.doBegin(transaction, definition);
    }

    boolean hasFencingTable() {
        return !jdbc.queryForList("select 1 from information_schema.tables where table_name = 'OMNIPAXOS_FENCE'")
                .isEmpty();
    }

    @Override
    public void close() {
        jdbc.execute("set db_close_delay 0");
    }
}
