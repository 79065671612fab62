package io.omnipaxos.benchmarks.cluster;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.log.Command;
import io.omnipaxos.spring.state.ReplicatedLog;
import io.omnipaxos.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** The starter as an application uses it: with default settings, a shared secret, and the peers on the application's port. */
final class OmniPaxosMember implements Member {

    private static final String SECRET = "for-benchmarks-only-7Qm2xK9vTz4LpW8c";

    /** Set with {@code -Djava-options=-Ddedicated-port=true}. */
    private static final boolean DEDICATED_PORT = Boolean.getBoolean("dedicated-port");

    private final ConfigurableApplicationContext context;
    private final Leadership leadership;
    private final ReplicatedLog log;
    private final FencedLocks locks;
    private final HeldResources resources;

    @SpringBootApplication(proxyBeanMethods = false)
    static class Application {

        @Bean
        StateMachine counter() {
            return new Counter();
        }
    }

    /** Counts the commands. */
    private static final class Counter implements StateMachine {
        private static final byte[] NOTHING = {};

        private long count;

        @Override
        public byte[] apply(long index, Command command) {
            count++;
            return NOTHING;
        }

        @Override
        public Snapshot snapshot() {
            long present = count;
            return target -> new java.io.DataOutputStream(target).writeLong(present);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            count = new java.io.DataInputStream(source).readLong();
        }
    }

    OmniPaxosMember(MemberSettings settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.address=127.0.0.1",
                "--server.port=" + (DEDICATED_PORT ? 0 : settings.port()),
                "--omnipaxos.pid=" + (settings.place() + 1),
                "--omnipaxos.storage.type=" + (settings.durable() ? "file" : "memory"),
                "--omnipaxos.transport.shared-secret=" + SECRET,
                "--logging.file.name=" + settings.directory() + ".log",
                "--logging.threshold.console=WARN",
                "--spring.main.banner-mode=off"));
        if (DEDICATED_PORT) {
            arguments.add("--omnipaxos.transport.address=127.0.0.1");
            arguments.add("--omnipaxos.transport.port=" + settings.port());
        }
        if (settings.durable()) {
            arguments.add("--omnipaxos.storage.directory=" + settings.directory());
        }
        for (int place = 0; place < settings.ports().size(); place++) {
            arguments.add("--omnipaxos.peers." + (place + 1) + "=http://127.0.0.1:"
                    + settings.ports().get(place));
        }
        context = SpringApplication.run(Application.class, arguments.toArray(String[]::new));
        leadership = context.getBean(Leadership.class);
        log = context.getBean(ReplicatedLog.class);
        locks = context.getBean(FencedLocks.class);
        resources = new HeldResources(context.getBean(Leaderships.class), locks);
    }

    @Override
    public boolean isLeader() {
        return leadership.isLeader();
    }

    @Override
    public CompletableFuture<?> append(byte[] command) {
        return log.append(command);
    }

    @Override
    public Mutex mutex(String key) {
        return awaitRelease -> {
            FencedLock lock = locks.tryLock(key, Duration.ofMinutes(1)).orElseThrow();
            if (awaitRelease) {
                lock.close();
            } else {
                var _ = lock.release();
            }
        };
    }

    @Override
    public HeldResources resources() {
        return resources;
    }

    @Override
    public void close() {
        context.close();
    }
}
