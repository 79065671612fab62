package io.omnipaxos.spring;

import io.omnipaxos.internal.support.concurrent.RequestThreads;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Makes the calling thread the only thread of a web server that also serves the peers. */
public final class BusyServer {

    private BusyServer() {}

    /** Half a second passes with each check while the node is cut off. */
    public static RequestThreads.Request enter(BooleanSupplier isCutOff) {
        AtomicLong nanos = new AtomicLong();
        return new RequestThreads(1, isCutOff, () -> nanos.addAndGet(500_000_000)).enter();
    }

    /** Returns what a call throws as a request, or null. */
    @SuppressWarnings("try")
    public static Throwable failureOf(BooleanSupplier isCutOff, ThrowingCallable call) {
        try (RequestThreads.Request request = enter(isCutOff)) {
            return Assertions.catchThrowable(call);
        }
    }
}
