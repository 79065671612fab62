package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.support.concurrent.Daemons;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** As many threads as listeners of maps are being told something at once: a slow one holds up no other. */
final class WatchThreads {

    private WatchThreads() {}

    static ExecutorService of(long pid) {

        return Executors.newCachedThreadPool(Daemons.numbered(pid + "-watch"));
    }
}
