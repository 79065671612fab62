package io.omnipaxos.internal.jdbc;

import org.springframework.util.ClassUtils;

/** Spring JDBC, which an application may not have. */
public final class SpringJdbc {

    public static final boolean IS_PRESENT =
            ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", SpringJdbc.class.getClassLoader());

    private SpringJdbc() {}
}
