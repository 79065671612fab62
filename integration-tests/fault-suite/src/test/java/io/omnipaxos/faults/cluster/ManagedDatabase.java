package io.omnipaxos.faults.cluster;

import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.fixtures.DatabaseServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A database on a server that the suite starts. The users of the nodes have no DDL permissions. */
public abstract class ManagedDatabase implements Database {

    static final String PREFIX = "omnipaxos_";
    static final String CLAIM_TABLE = PREFIX + "claim";
    static final String FENCE_TABLE = PREFIX + "fence";

    /** Returns the current primary. */
    public abstract DatabaseServer server();

    /** Returns the statement that lets a user read and write all tables, including those that a restore recreates. */
    abstract String grant(String user);

    /** Admits or rejects new connections of a user. Open connections are not affected. */
    public abstract void allowLogin(String user, boolean allowed);

    /** Describes each open transaction of a node, in a text that stays the same until it ends. */
    public abstract List<String> openTransactions();

    /** Leaves out the tables of fencing tokens. The nodes create missing rows there, which would collide with those of a dump. */
    public abstract void dump();

    /**
     * Replaces the tables with those of the last dump.
     *
     * @param whileIncomplete stands for the time that a large database takes to load
     */
    public abstract void restore(Runnable whileIncomplete);

    @Override
    public void open(Release release, List<String> users) {
        server().create();
        server().execute(tables().definitions(release));
        server().execute("CREATE SCHEMA " + NodeApplication.TENANT);
        server().execute(tables().inSchema(NodeApplication.TENANT).definitions(release));
        users.forEach(user -> server().execute("CREATE USER " + user, grant(user)));
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), server().port());
    }

    @Override
    public String url(int port, String user) {
        return server().url(port, user);
    }

    @Override
    public JdbcTemplate jdbc() {
        return new JdbcTemplate(new DriverManagerDataSource(server().url(server().administrator())));
    }

    @Override
    public void close() {
        server().close();
    }
}
