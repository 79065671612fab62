package io.omnipaxos.spring.jdbc;

/** When missing tables are created. */
public enum SchemaInitialization {
    /** Only in an in-memory database. */
    EMBEDDED,
    /** In every database. */
    ALWAYS,
    /** In no database. */
    NEVER
}
