package io.omnipaxos.transactions;

import static io.omnipaxos.transactions.Database.Product.MARIADB;
import static io.omnipaxos.transactions.Database.Product.POSTGRESQL;
import static io.omnipaxos.transactions.Stack.Threads.PLATFORM;
import static io.omnipaxos.transactions.Stack.Threads.VIRTUAL;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The stacks that are tested. */
final class Stacks {

    /** Combinations of more than two values in which the library could take a connection too early, or use SQL that is filtered. */
    private static final List<Stack> REQUIRED = List.of(
            new Stack(Work.FENCED_LOCK, Access.DELAYED_JPA, Pool.HIKARI, VIRTUAL, POSTGRESQL),
            new Stack(Work.UNFENCED_JOB, Access.DELAYED_JPA, Pool.HIKARI_WITHOUT_AUTO_COMMIT, VIRTUAL, POSTGRESQL),
            new Stack(Work.UNFENCED_JOB, Access.DELAYED_JPA_WITH_ROUTING, Pool.HIKARI, VIRTUAL, POSTGRESQL),
            new Stack(Work.FENCED_JOB, Access.DELAYED_JPA_WITH_ROUTING, Pool.HIKARI, PLATFORM, MARIADB),
            new Stack(Work.FENCED_JOB, Access.JDBC_TEMPLATE, Pool.DRUID_WITH_WALL, PLATFORM, MARIADB),
            new Stack(Work.FENCED_LOCK, Access.JDBC_TEMPLATE, Pool.DRUID_WITH_WALL, PLATFORM, POSTGRESQL),
            new Stack(Work.FENCED_LOCK, Access.JDBC_TEMPLATE, Pool.DBCP, PLATFORM, POSTGRESQL),
            new Stack(Work.FENCED_LOCK, Access.JDBC_TEMPLATE, Pool.HIKARI_WITHOUT_AUTO_COMMIT, PLATFORM, MARIADB),
            new Stack(Work.FENCED_JOB, Access.JPA, Pool.DRUID_WITH_WALL, VIRTUAL, POSTGRESQL),
            new Stack(Work.BARE_JOINS_CALLER, Access.JPA, Pool.HIKARI, PLATFORM, POSTGRESQL),
            new Stack(Work.BARE_JOINS_CALLER, Access.JDBC_TEMPLATE, Pool.HIKARI, PLATFORM, MARIADB),
            new Stack(Work.BARE_JOINS_CALLER, Access.DELAYED_JPA_WITH_ROUTING, Pool.HIKARI, VIRTUAL, MARIADB),
            new Stack(Work.BARE_FOLLOWS_CALLER, Access.JDBC_TEMPLATE, Pool.HIKARI, PLATFORM, POSTGRESQL),
            new Stack(Work.BARE_FOLLOWS_CALLER, Access.JDBC_TEMPLATE, Pool.TOMCAT, VIRTUAL, MARIADB),
            new Stack(Work.BARE_FOLLOWS_CALLER, Access.JPA, Pool.HIKARI, PLATFORM, MARIADB),
            new Stack(Work.BARE_FOLLOWS_CALLER, Access.LAZY_PROXY, Pool.HIKARI, PLATFORM, POSTGRESQL),
            new Stack(Work.SINGLE_STATEMENT, Access.JDBC_TEMPLATE, Pool.HIKARI, VIRTUAL, POSTGRESQL),
            new Stack(Work.SINGLE_STATEMENT, Access.JPA, Pool.TOMCAT, PLATFORM, POSTGRESQL),
            new Stack(Work.SINGLE_STATEMENT, Access.ROUTING, Pool.DRUID_WITH_WALL, PLATFORM, MARIADB),
            new Stack(Work.SINGLE_STATEMENT, Access.LAZY_PROXY, Pool.HIKARI, VIRTUAL, MARIADB),
            new Stack(Work.SINGLE_STATEMENT, Access.MYBATIS, Pool.HIKARI, PLATFORM, POSTGRESQL),
            new Stack(Work.SINGLE_STATEMENT, Access.MYBATIS, Pool.TOMCAT, VIRTUAL, MARIADB),
            new Stack(Work.SINGLE_STATEMENT, Access.JOOQ, Pool.DRUID_WITH_WALL, VIRTUAL, POSTGRESQL),
            new Stack(Work.SINGLE_STATEMENT, Access.JOOQ, Pool.HIKARI, PLATFORM, MARIADB),
            new Stack(Work.ELECTED_CALLBACK, Access.JPA, Pool.HIKARI, PLATFORM, POSTGRESQL),
            new Stack(Work.ELECTED_CALLBACK, Access.JDBC_TEMPLATE, Pool.HIKARI, PLATFORM, MARIADB),
            new Stack(Work.MONO, Access.JDBC_TEMPLATE, Pool.HIKARI, PLATFORM, POSTGRESQL),
            new Stack(Work.MONO, Access.JPA, Pool.HIKARI, PLATFORM, MARIADB));

    private Stacks() {}

    /** The system property {@code stacks} selects some of them with a regular expression. */
    static Stream<Stack> on(Database.Product product) {
        String pattern = System.getProperty("stacks", "");
        return Stack.coveringAllPairs(REQUIRED).stream()
                .filter(stack -> stack.product() == product)
                .filter(stack ->
                        Pattern.compile(pattern).matcher(stack.toString()).find());
    }
}
