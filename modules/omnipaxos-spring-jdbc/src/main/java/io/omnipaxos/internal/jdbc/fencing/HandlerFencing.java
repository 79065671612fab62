package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.StartupFault;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The fencing of a keyed job's handler. The default methods are those of a job without fencing. Thread-safe. */
public interface HandlerFencing {

    HandlerFencing NONE = new HandlerFencing() {};

    /** Returns why the handler cannot be fenced as it should, and prepares the table that it needs. */
    default List<StartupFault> check() {
        return List.of();
    }

    /** After {@link #check}, returns why the job needs a wrapper that selects the tenant, and warns if it may need one. */
    default List<StartupFault> checkWithoutWrapper() {
        return List.of();
    }

    /** After {@link #check}, returns the size of the pool in which each run holds a connection, if there is one and it is known. */
    default OptionalInt poolSize() {
        return OptionalInt.empty();
    }

    /** Continues the admitted call of a key, in a transaction if the job is transactional. */
    default @Nullable Object proceed(
            String key, Leadership leadership, long token, @Nullable JobRun run, Continuation handler)
            throws Throwable {
        return handler.proceed();
    }

    /** Deletes the rows of a removed key. Returns false if a database has failed, so that the call should be repeated. */
    default boolean forget(String key) {
        return true;
    }
}
