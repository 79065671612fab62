package io.omnipaxos.benchmarks.database;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** A process that is a candidate in both libraries, so that one signal is the same fault for both. Its leader writes continuously. */
public final class CandidateProcess implements AutoCloseable {

    private final ChildProcess process;
    private final Map<String, CompletableFuture<Long>> events = new ConcurrentHashMap<>();

    CandidateProcess(String url) {
        process = Candidates.launch(CandidateProcess.class, url);
        Thread reader = new Thread(
                () -> process.output().lines().forEach(line -> event(line).complete(System.nanoTime())));
        reader.setDaemon(true);
        reader.start();
    }

    private CompletableFuture<Long> event(String name) {
        return events.computeIfAbsent(name, unseen -> new CompletableFuture<>());
    }

    /** Returns when the process first printed this line, or {@link Long#MAX_VALUE} if it does not within four leases. */
    long await(String name) {
        return event(name)
                .copy()
                .completeOnTimeout(Long.MAX_VALUE, 20, TimeUnit.SECONDS)
                .join();
    }

    void signal(String name) {
        process.signal(name);
    }

    @Override
    public void close() {
        process.close();
    }

    public static void main(String[] arguments) throws InterruptedException {
        DatabaseBenchmark.logErrorsOnly();
        DataSource pool = Candidates.pool(arguments[0]);
        ConfigurableApplicationContext ours = Candidates.omniPaxos(pool);
        ConfigurableApplicationContext theirs = Candidates.springIntegration(pool);
        ours.registerShutdownHook();
        // The initiator unlocks on its own thread after the context has closed; the JVM must not exit before that.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            theirs.close();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
        }));
        Leadership leadership = ours.getBean(Leadership.class);
        ReplicatedMap<String> map = ours.getBean(ReplicatedMaps.class).get("benchmark");
        LockRegistryLeaderInitiator initiator = theirs.getBean(LockRegistryLeaderInitiator.class);
        ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
        System.out.println("started");
        while (parent.isAlive()) {
            if (leadership.isLeader()) {
                System.out.println("omnipaxos");
                var _ = map.putAsync("key", "value");
            }
            if (initiator.getContext().isLeader()) {
                System.out.println("integration");
            }
            Thread.sleep(10);
        }
        System.exit(0);
    }
}
