package io.omnipaxos.spring.test;

import io.omnipaxos.internal.spring.timers.JobRunner;
import io.omnipaxos.internal.spring.timers.Timers;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.core.io.support.SpringFactoriesLoader.ArgumentResolver;

/**
 * Runs {@code @LeaderOnly @Scheduled} methods and keyed jobs on demand in a test. Any Spring test can inject this bean,
 * with or without {@code @EnableScheduling}. With {@link AutoConfigureTestLeadership}, the timers of jobs do nothing
 * during a test that injects it.
 *
 * <p>A run publishes no events. The methods for keyed jobs call the key supplier on the test's thread, so it sees the
 * test's transaction and needs no refresh. The node also polls the supplier in the background, so do not count its
 * calls.
 *
 * <p>In a transactional test such as {@code @DataJpaTest}, the rerun of a fenced job needs
 * {@code @Transactional(propagation = NOT_SUPPORTED)}.
 */
public final class TestJobs {

    private final ConfigurableListableBeanFactory beans;
    private final JobRunner runner;

    private volatile String test = newScope();

    TestJobs(ConfigurableApplicationContext context) {
        this.beans = context.getBeanFactory();
        this.runner = SpringFactoriesLoader.forDefaultResourceLocation(context.getClassLoader())
                .load(JobRunner.class, ArgumentResolver.of(ConfigurableListableBeanFactory.class, beans))
                .getFirst();
    }

    /** Returns the names of the jobs in this context, including the keyed ones, in alphabetical order. */
    public Set<String> names() {
        return runner.names();
    }

    /**
     * Calls a job's method through its proxy on this thread, with a fencing token and a
     * {@link io.omnipaxos.spring.scheduling.ScheduledRun}. Waits for the work of an {@code @Async} method, a publisher or a coroutine.
     * The transaction of a fenced job commits once for each time within one test.
     *
     * <p>The run is not recorded, has no timeout, and ignores a pause. The time need not fit the schedule.
     *
     * @param job the attribute {@code job}, or else the bean's name, a dot and the method's name
     * @return the result of the run; an exception from the job is part of the result and is not rethrown
     * @throws IllegalArgumentException if there is no such job
     */
    public JobResult run(String job, Instant scheduledTime) {
        return await(job, () -> runner.run(job, scheduledTime, test, JobResult::new));
    }

    /**
     * As {@link #run(String, Instant)}, for the handler of a {@linkplain io.omnipaxos.spring.scheduling.KeyedJobs keyed job}. It
     * lists the keys first. No election is needed, because the only node holds all keys.
     *
     * @throws IllegalArgumentException if there is no such job, or if the key is not listed or invalid
     */
    public JobResult run(String job, String key, Instant scheduledTime) {
        return await(job, () -> runner.run(job, key, scheduledTime, test, JobResult::new));
    }

    /**
     * Calls the supplier of a keyed job on this thread, and returns its valid keys in alphabetical order. An exception
     * from the supplier is rethrown.
     *
     * @throws IllegalArgumentException if there is no such job
     */
    public Set<String> keys(String job) {
        return runner.keys(job);
    }

    /** As {@link #keys}, but returns the keys that would not run, each with the reason. */
    public Map<String, String> invalidKeys(String job) {
        return runner.invalidKeys(job);
    }

    private interface Call {

        JobResult run() throws InterruptedException;
    }

    private static JobResult await(String job, Call call) {
        try {
            return call.run();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for the job " + job, interrupted);
        }
    }

    void beforeTest(boolean mutesTimers) {
        test = newScope();
        muteTimers(mutesTimers);
    }

    void muteTimers(boolean muted) {
        beans.getBeanProvider(Timers.class).ifUnique(timers -> timers.setMuted(muted));
    }

    /** Random, because a database can outlive the JVM. */
    private static String newScope() {
        return "test " + UUID.randomUUID();
    }
}
