package io.omnipaxos.transactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientConnectionException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Counts the JDBC calls of one thread, and fails one of them. */
public final class Fault {

    private static final ThreadLocal<Fault> CURRENT = new ThreadLocal<>();

    enum Kind {
        /** The call has no effect, and later ones work. */
        PASSING,
        /** The connection is closed, or the pool lends no further connection. */
        LASTING
    }

    final Kind kind;
    final int position;
    private final List<String> calls = new ArrayList<>();
    private String failedCall;
    private List<String> callers = List.of();
    private boolean isPoolExhausted;

    /** @param position that of the failing call, from 1 */
    Fault(Kind kind, int position) {
        this.kind = kind;
        this.position = position;
    }

    static Fault none() {
        return new Fault(Kind.PASSING, 0);
    }

    void arm() {
        CURRENT.set(this);
    }

    static void disarm() {
        CURRENT.remove();
    }

    public static void beforeBorrow() throws SQLException {
        Fault fault = CURRENT.get();
        if (fault != null && (fault.isPoolExhausted || fault.isDue("DataSource.getConnection"))) {
            fault.isPoolExhausted = fault.kind == Kind.LASTING;
            throw new SQLTransientConnectionException("Injected: the pool has no connection");
        }
    }

    static void beforeCall(String call, Connection physical) throws SQLException {
        Fault fault = CURRENT.get();
        if (fault == null || !fault.isDue(call)) {
            return;
        }
        if (fault.kind == Kind.PASSING) {
            throw new SQLTransientException("Injected: " + call + " has failed", "HY000");
        }
        physical.close();
        throw new SQLNonTransientConnectionException("Injected: the connection is lost in " + call, "08006");
    }

    private boolean isDue(String call) {
        calls.add(call);
        if (calls.size() != position) {
            return false;
        }
        failedCall = call;
        callers = Stream.of(new Throwable().getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.omnipaxos.internal."))
                .map(frame -> frame.getFileName().replace(".java", "") + "." + frame.getMethodName())
                .toList();
        return true;
    }

    /** Returns null if the thread has made too few calls. */
    String failedCall() {
        return failedCall;
    }

    /** Whether the run has made the same calls as that of an earlier position, up to the failure there. */
    boolean follows(Fault earlier) {
        return calls.size() >= earlier.position
                && calls.subList(0, earlier.position).equals(earlier.calls.subList(0, earlier.position));
    }

    /** Returns the library's methods on the stack of the failed call, the innermost first. */
    List<String> callers() {
        return callers;
    }

    /** Returns the calls that take a connection or reach the server. */
    List<String> requests() {
        return calls.stream()
                .filter(call ->
                        call.matches("DataSource\\..*|.*\\.(execute.*|commit|rollback|.*Savepoint|setClientInfo)"))
                .toList();
    }

    @Override
    public String toString() {
        return kind + " failure of call " + position + ", " + failedCall + " "
                + callers.stream().limit(6).toList();
    }
}
