package com.example.support;

import org.springframework.jdbc.core.JdbcTemplate;

/** The application's own data: a table that it writes in its transactions. */
public final class Journal {

    static final String SCHEMA =
            "create table journal (id serial primary key, node int, topic varchar(100), entry varchar(500))";

    private final JdbcTemplate sql;
    private final int node;

    Journal(JdbcTemplate sql, int node) {
        this.sql = sql;
        this.node = node;
    }

    public void add(String topic, Object entry) {
        sql.update("insert into journal (node, topic, entry) values (?, ?, ?)", node, topic, entry.toString());
    }

    public int count(String topic) {
        return sql.queryForObject("select count(*) from journal where topic = ?", Integer.class, topic);
    }
}
