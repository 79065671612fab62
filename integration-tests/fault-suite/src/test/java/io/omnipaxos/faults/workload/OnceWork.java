package io.omnipaxos.faults.workload;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.spring.RunOnce;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** The {@code @RunOnce} methods of each version of the application: a migration that all nodes wait for, and a seed that they skip. */
public class OnceWork {

    public static final String VERSION = "node.application-version";

    public static final String MIGRATION = "migration-";
    public static final String SEED = "seed-";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Long enough that nodes which start together compete. */
    private static final Duration WORK = Duration.ofMillis(300);

    private final Recorder recorder;
    private final Path directory;
    private final String version;

    OnceWork(Recorder recorder, Environment environment) {
        this.recorder = recorder;
        this.directory = Path.of(environment.getRequiredProperty("node.aims"));
        this.version = environment.getRequiredProperty(VERSION);
    }

    /** The first attempt that deletes this file never ends. */
    public static Path trap(Path directory, String id) {
        return directory.resolve(id + ".armed");
    }

    @RunOnce(value = MIGRATION + "${" + VERSION + "}", waitFor = "3m")
    public void migrate() {
        work(MIGRATION + version);
    }

    @RunOnce(SEED + "${" + VERSION + "}")
    public void seed() {
        work(SEED + version);
    }

    private void work(String id) {
        boolean isTrapped = trap(directory, id).toFile().delete();
        long end = recorder.record(Kind.ONCE_BEGIN, id, 0).end() + WORK.toNanos();
        while (isTrapped || System.nanoTime() < end) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        recorder.record(Kind.ONCE_DONE, id, 0);
    }

    /** Calls the migration while the beans are created, and the seed when the application is ready. */
    public static class Startup implements InitializingBean {

        private final OnceWork work;
        private final Recorder recorder;
        private final String version;

        /** Peers on the application's port cannot reach each other while the beans are created. */
        private final boolean migratesLate;

        Startup(OnceWork work, Recorder recorder, Environment environment) {
            this.work = work;
            this.recorder = recorder;
            this.version = environment.getRequiredProperty(VERSION);
            this.migratesLate = environment.containsProperty("server.port");
        }

        @Override
        public void afterPropertiesSet() {
            if (!migratesLate) {
                migrate();
            }
        }

        private void migrate() {
            recorder.record(Kind.ONCE_DECLARED, MIGRATION + version, 0);
            work.migrate();
            recorder.record(Kind.ONCE_PASSED, MIGRATION + version, 0);
        }

        @EventListener(ApplicationReadyEvent.class)
        void seed() {
            if (migratesLate) {
                migrate();
            }
            recorder.record(Kind.ONCE_DECLARED, SEED + version, 0);
            work.seed();
        }
    }
}
