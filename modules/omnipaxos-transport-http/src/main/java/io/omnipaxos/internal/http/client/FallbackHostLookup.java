package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.connection.HostLookup;
import io.omnipaxos.internal.support.concurrent.Daemons;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Falls back to the last address that accepted a connection when a lookup fails or is slow, so that a DNS outage does not
 * cost the quorum. A lookup cannot be interrupted, so it runs on its own thread, at most one for each host. Thread-safe.
 */
public final class FallbackHostLookup implements HostLookup {

    private static final Logger logger = LoggerFactory.getLogger(FallbackHostLookup.class);

    private final long pid;
    private final HostLookup delegate;
    private final Duration timeout;
    private final Map<String, KnownHost> hosts = new ConcurrentHashMap<>();

    /** @param timeout how long to wait for a lookup if there is an address to fall back to */
    public FallbackHostLookup(long pid, HostLookup delegate, Duration timeout) {
        this.pid = pid;
        this.delegate = delegate;
        this.timeout = timeout;
    }

    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
        KnownHost known = hosts.get(host);
        return known == null ? delegate.resolve(host) : known.resolve();
    }

    @Override
    public void connected(String host, InetAddress address) {
        boolean isLiteral = host.contains(":") || host.equals(address.getHostAddress());
        if (!isLiteral) {
            hosts.computeIfAbsent(host, name -> new KnownHost(name, address)).lastAddress = address;
        }
    }

    private final class KnownHost {

        private final String name;
        private volatile InetAddress lastAddress;

        /** Kept after a timeout, so that the next connection uses the result of a slow name server. */
        private @Nullable FutureTask<InetAddress[]> pending;

        /** The host may have moved to an address at which it did not listen yet. */
        private List<InetAddress> lastResolved = List.of();

        private long deadline;
        private volatile boolean warned;

        private KnownHost(String name, InetAddress address) {
            this.name = name;
            this.lastAddress = address;
        }

        private synchronized InetAddress[] resolve() {
            FutureTask<InetAddress[]> lookup = pending != null ? pending : startLookup();
            pending = null;
            try {
                InetAddress[] addresses = lookup.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                lastResolved = List.of(addresses);
                return addresses;
            } catch (TimeoutException slow) {
                pending = lookup;
            } catch (ExecutionException failed) {
                // The lookup has logged it.
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
            return Stream.concat(lastResolved.stream(), Stream.of(lastAddress))
                    .distinct()
                    .toArray(InetAddress[]::new);
        }

        private FutureTask<InetAddress[]> startLookup() {
            FutureTask<InetAddress[]> lookup = new FutureTask<>(this::lookUp);
            deadline = System.nanoTime() + timeout.toNanos();
            Daemons.named(pid, "peer-lookup").newThread(lookup).start();
            return lookup;
        }

        /** Only a failure warns, because a busy host also delays a lookup. */
        private InetAddress[] lookUp() throws UnknownHostException {
            try {
                InetAddress[] addresses = delegate.resolve(name);
                warned = false;
                return addresses;
            } catch (UnknownHostException | RuntimeException failure) {
                warn(failure.toString());
                throw failure;
            }
        }

        private void warn(String reason) {
            if (!warned) {
                warned = true;
                logger.warn(
                        "Node {} cannot resolve {} and uses its last working address {}: {}",
                        pid,
                        name,
                        lastAddress.getHostAddress(),
                        reason);
            }
        }
    }
}
