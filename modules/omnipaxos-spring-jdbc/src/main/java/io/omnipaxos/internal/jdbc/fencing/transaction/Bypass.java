package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.spring.call.Continuation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lets the calling thread pass the proxies of data sources and connections without being fenced. */
public final class Bypass {

    private static final ThreadLocal<@Nullable Boolean> IS_ACTIVE = new ThreadLocal<>();

    interface Call<T, E extends Throwable> {
        T run() throws E;
    }

    private Bypass() {}

    public static boolean isActive() {
        return IS_ACTIVE.get() != null;
    }

    /** Runs fencing's own statements, or a call to a data source or connection that is already fenced. */
    static <T, E extends Throwable> T run(Call<T, E> call) throws E {
        Boolean former = IS_ACTIVE.get();
        IS_ACTIVE.set(true);
        try {
            return call.run();
        } finally {
            IS_ACTIVE.set(former);
        }
    }

    /** As {@link #run}, for a call that may return null. */
    public static @Nullable Object proceed(Continuation call) throws Throwable {
        return run(() -> Optional.ofNullable(call.proceed())).orElse(null);
    }
}
