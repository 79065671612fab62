package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.spring.work.LeaderTasks;
import io.omnipaxos.internal.spring.work.Preparations;
import java.time.Duration;
import java.util.Set;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * What the application contributes to its node's {@link Eligibility}. It is starting until it first accepts traffic. Later changes of
 * the readiness count only with step-aside, because some applications use them to direct their traffic to the leader.
 */
final class ApplicationCondition
        implements Eligibility.Application, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

    /** A runner may never return, or may wait for the leadership. */
    private static final Duration MAX_STARTUP = Duration.ofMinutes(5);

    private final ApplicationContext context;
    private final LeaderTasks tasks;
    private final Preparations preparations;
    private final long beganNanos = System.nanoTime();
    private volatile boolean ready;

    ApplicationCondition(ApplicationContext context, LeaderTasks tasks) {
        this.context = context;
        this.tasks = tasks;
        this.preparations = Preparations.of(context);
        // Only Spring Boot has runners and publishes the readiness.
        this.ready = !context.containsLocalBean("springApplicationArguments");
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        boolean ofChild = event.getSource() instanceof ApplicationContext source && !source.equals(context);
        if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC && !ofChild) {
            ready = true;
        }
    }

    @Override
    public boolean isStarting() {
        return !ready && System.nanoTime() - beganNanos < MAX_STARTUP.toNanos();
    }

    @Override
    public Set<String> stuckLeaderships() {
        return preparations.addFailing(tasks.stuckLeaderships());
    }
}
