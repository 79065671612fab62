package io.omnipaxos.internal.actuate;

import io.omnipaxos.internal.adapters.LeaderLifecycles;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.node.RestartableNode;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.util.ClassUtils;

/**
 * Exposes a health check as a {@code HealthIndicator} of Spring Boot 3. Uses reflection, because both generations of the actuator
 * have the same Maven coordinates and cannot be compiled against together.
 */
public abstract class Boot3HealthIndicator implements FactoryBean<Object> {

    /** The name of the interface. */
    public static final String TYPE = "org.springframework.boot.actuate.health.HealthIndicator";

    private final Consumer<HealthReport> check;

    /** Creates the same indicator with the jobs that do not run, and unfinished run-once work. */
    protected Boot3HealthIndicator(
            RestartableNode node,
            Duration leaderlessAfter,
            boolean singleNodeConfirmed,
            @Nullable Coordinator coordinator,
            @Nullable LeaderLifecycles lifecycles,
            @Nullable ScheduledJobs jobs,
            Supplier<List<String>> unfinishedRunOnce) {
        Consumer<HealthReport> ofLeader = new LeaderHealth(
                node::status, node::joining, node::failure, leaderlessAfter, singleNodeConfirmed)::check;
        check = ofLeader.andThen(new CoordinationHealth(coordinator)::check)
                .andThen(new ComponentHealth(lifecycles == null ? List::of : lifecycles::problems)::check)
                .andThen(new JobHealth(jobs, unfinishedRunOnce)::check);
    }

    /** Creates the counterpart of {@link OmniPaxosSyncHealthIndicator}. */
    protected Boot3HealthIndicator(RestartableNode node) {
        check = new SyncHealth(node)::check;
    }

    @Override
    public Class<?> getObjectType() {
        return ClassUtils.resolveClassName(TYPE, getClass().getClassLoader());
    }

    @Override
    public Object getObject() {
        MethodInterceptor indicator = call -> switch (call.getMethod().getName()) {
            case "health" -> health(call.getMethod().getReturnType(), true);
            case "getHealth" -> health(call.getMethod().getReturnType(), Boolean.TRUE.equals(call.getArguments()[0]));
            default -> call.getMethod().invoke(this, call.getArguments());
        };
        return ProxyFactory.getProxy(getObjectType(), indicator);
    }

    private Object health(Class<?> healthType, boolean includeDetails) throws ReflectiveOperationException {
        HealthReport report = new HealthReport();
        try {
            check.accept(report);
        } catch (RuntimeException failure) {
            report.down().withDetail("error", failure.toString());
        }
        Object builder = healthType.getMethod("status", String.class).invoke(null, report.status());
        builder.getClass()
                .getMethod("withDetails", Map.class)
                .invoke(builder, includeDetails ? report.details() : Map.of());
        return builder.getClass().getMethod("build").invoke(builder);
    }
}
