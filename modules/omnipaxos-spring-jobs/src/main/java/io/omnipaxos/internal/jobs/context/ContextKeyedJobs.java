package io.omnipaxos.internal.jobs.context;

import io.omnipaxos.internal.jobs.keys.KeyLimit;
import io.omnipaxos.internal.jobs.keys.KeyedDeclaration;
import io.omnipaxos.internal.jobs.keys.KeyedJobRunner;
import io.omnipaxos.internal.jobs.keys.KeyedLog;
import io.omnipaxos.internal.jobs.keys.KeyedOptions;
import io.omnipaxos.internal.jobs.launch.KeyedCall;
import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.spring.node.KeepAlive;
import io.omnipaxos.internal.spring.node.NeverLeader;
import io.omnipaxos.internal.spring.timers.KeyedJobSettings;
import io.omnipaxos.internal.spring.timers.Timers;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJob;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.util.Assert;

/**
 * The bean {@link KeyedJobs}, which is public only for the auto-configuration. A declaration needs no other bean, so any constructor
 * can make one. The jobs join {@link ScheduledJobs} when the context starts, and list their keys once the application is ready.
 */
public final class ContextKeyedJobs implements KeyedJobs, SmartLifecycle, SmartApplicationListener, DisposableBean {

    /** For how long a shutdown waits for an interrupted supplier. */
    private static final long STOP_SECONDS = 2;

    private final ConfigurableApplicationContext context;
    private final Supplier<KeyedJobSettings> settings;
    private final Map<String, Declared> jobs = new ConcurrentHashMap<>();
    private final KeepAlive keepAlive;
    private volatile boolean running;
    private volatile boolean ready;

    public ContextKeyedJobs(ConfigurableApplicationContext context, Supplier<KeyedJobSettings> settings) {
        this.context = context;
        this.settings = settings;
        this.keepAlive = new KeepAlive(context);
    }

    @Override
    public KeyedJob declare(
            String name, KeyedJobOptions options, Supplier<? extends Collection<JobKey>> keys, Handler handler) {
        Assert.isTrue(
                JobSchedulingPostProcessor.JOB_NAME.matcher(name).matches(),
                () -> "The job name '" + KeyText.printable(name)
                        + "' is invalid. Use up to 200 letters, digits and the characters . _ - : $ #");
        Assert.notNull(options, "The options of a keyed job must not be null");
        Assert.notNull(keys, "The key supplier of a keyed job must not be null");
        Assert.notNull(handler, "The handler of a keyed job must not be null");
        Declared job = new Declared(name, options.values(), keys, handler);
        Assert.isNull(
                jobs.putIfAbsent(name, job),
                () -> "The keyed job '" + name + "' is already declared. Declare it once, or choose another name");
        try {
            job.update();
        } catch (RuntimeException refused) {
            jobs.remove(name);
            throw refused;
        }
        return job;
    }

    @Override
    public Optional<KeyedJob> find(String name) {
        return Optional.ofNullable(jobs.get(name));
    }

    @Override
    public void start() {
        running = true;
        jobs.values().forEach(Declared::update);
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ApplicationReadyEvent.class || type == ContextRefreshedEvent.class;
    }

    /** Only a context of {@code SpringApplication}, which has its arguments as a bean, announces that it is ready. */
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationReadyEvent application
                ? context.equals(application.getApplicationContext())
                : context.equals(event.getSource()) && !context.containsLocalBean("springApplicationArguments")) {
            ready = true;
            jobs.values().forEach(Declared::update);
        }
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    /** The node drains the runs in the same phase, when it hands its names over. */
    @Override
    public void stop(Runnable callback) {
        running = false;
        var _ = CompletableFuture.allOf(
                        jobs.values().stream().map(Declared::stop).toArray(CompletableFuture<?>[]::new))
                .orTimeout(STOP_SECONDS, TimeUnit.SECONDS)
                .whenComplete((stopped, failure) -> callback.run());
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public void destroy() {
        keepAlive.close();
        stop();
        jobs.values().forEach(Declared::close);
    }

    private final class Declared implements KeyedJob {

        private final String name;
        private final KeyedOptions options;
        private final Supplier<? extends Collection<JobKey>> keys;
        private final Handler handler;

        private volatile @Nullable KeyedJobRunner runner;
        private volatile @Nullable KeyedCall work;

        private final AtomicBoolean registering = new AtomicBoolean();

        Declared(String name, KeyedOptions options, Supplier<? extends Collection<JobKey>> keys, Handler handler) {
            this.name = name;
            this.options = options;
            this.keys = keys;
            this.handler = handler;
        }

        /** Follows the state of the context. Of concurrent calls, the one that registers the job also starts it. */
        void update() {
            if (running
                    && runner == null
                    && !(context.getBeanProvider(Leadership.class).getIfUnique() instanceof NeverLeader)
                    && registering.compareAndSet(false, true)) {
                try {
                    runner = register();
                    keepAlive.start("keyed job " + name);
                } finally {
                    registering.set(runner != null);
                }
            }
            startIfReady();
        }

        private synchronized void startIfReady() {
            if (running && ready && runner != null) {
                runner.start();
            }
        }

        private KeyedJobRunner register() {
            ScheduledJobs scheduledJobs =
                    context.getBeanProvider(ScheduledJobs.class).getIfAvailable();
            if (scheduledJobs == null) {
                throw new IllegalStateException("The keyed job '" + name + "' needs run records, which this application"
                        + " does not keep. Remove omnipaxos.scheduling.record-runs=false, or the application's own"
                        + " Leadership bean");
            }
            KeyedJobSettings shared = settings.get();
            Duration timeout = Objects.requireNonNullElse(options.timeout(), shared.timeout());
            Assert.state(
                    !options.waitForUnfinished() || !timeout.isZero(),
                    () -> "The keyed job '" + name
                            + "' has waitForUnfinished() but no timeout, so a crash would stop its keys"
                            + " forever. Add timeout(...) with the longest time that a run may take");
            Clock clock = Clock.systemUTC();
            KeyedLog log = new KeyedLog(name, clock);

            ThreadFactory threads = Daemons.numbered("keys-" + name);
            work = new KeyedCall(context.getBeanFactory(), name, options, handler, log);
            return scheduledJobs
                    .node()
                    .addKeyed(new KeyedDeclaration(
                            name,
                            options,
                            timeout,
                            new KeyLimit(name, shared.maxKeys(), shared.heap()),
                            shared.removalDelay(),
                            context.getBean(Timers.class).areRecorded(),
                            () -> JobKey.listed(keys.get()),
                            work,
                            log,
                            clock,
                            task -> threads.newThread(task).start()));
        }

        /** The lock waits for a start in progress. Stopping completes futures of the application, so it follows outside. */
        CompletableFuture<Void> stop() {
            KeyedJobRunner active;
            synchronized (this) {
                active = runner;
            }
            return active == null ? CompletableFuture.completedFuture(null) : active.stop();
        }

        void close() {
            if (work != null) {
                work.close();
            }
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public CompletableFuture<Void> refresh() {
            // A further listing after a rollback does no harm.
            boolean deferred = CurrentTransaction.afterCompletion(committed -> {
                var _ = refreshNow();
            });
            return deferred ? CompletableFuture.completedFuture(null) : refreshNow();
        }

        private CompletableFuture<Void> refreshNow() {
            KeyedJobRunner active = runner;
            return active == null ? CompletableFuture.completedFuture(null) : active.refresh();
        }
    }
}
