package io.omnipaxos.internal.jobs.context;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.internal.jobs.launch.CallFollower;
import io.omnipaxos.internal.jobs.launch.ContextJobs;
import io.omnipaxos.internal.jobs.launch.JobRegistrar;
import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.jobs.shedlock.AdoptionSettings;
import io.omnipaxos.internal.jobs.shedlock.ShedLockAdoption;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.reflection.KotlinNames;
import io.omnipaxos.internal.spring.reflection.Proxies;
import io.omnipaxos.internal.spring.timers.DeclaredRetries;
import io.omnipaxos.internal.spring.timers.DeclaredTimeouts;
import io.omnipaxos.internal.spring.timers.ScheduledMethod;
import io.omnipaxos.internal.spring.work.Preparations;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.NamedThreadLocal;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Spring's processor of {@code @Scheduled}, which also tells its registrar which tasks are leader-only jobs. A task itself does
 * not reveal its bean and method, so a {@code SchedulingConfigurer} could not do this.
 */
public final class JobSchedulingPostProcessor extends ScheduledAnnotationBeanPostProcessor {

    static final Pattern JOB_NAME = Pattern.compile("[\\p{L}\\p{N}._:$#-]{1,200}");

    private final JobRegistrar registrar;
    private final LeaderOnlyRules rules = new LeaderOnlyRules();

    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable String> beanName = new NamedThreadLocal<>("Bean with scheduled methods");

    /** The method that each job name stands for. */
    private final Map<String, Owner> owners = new ConcurrentHashMap<>();

    /** Whether each job has an expression that is switched off. */
    private final Map<JobOptions, Boolean> unreported = new ConcurrentHashMap<>();

    private @Nullable BeanFactory beanFactory;

    /** Null until the first method with {@code @SchedulerLock} is adopted, so that ShedLock's classes are optional. */
    private volatile @Nullable ShedLockAdoption adoption;

    private StringValueResolver resolver = value -> value;

    /** @param destroyed whether the target of the bean, which is a proxy, was destroyed */
    private record Owner(Object bean, Method method, boolean destroyed) {

        @SuppressWarnings("ReferenceEquality")
        boolean hasTarget(Object target) {
            Object layer = bean;
            while (layer != null && layer != target) {
                layer = AopProxyUtils.getSingletonTarget(layer);
            }
            return layer != null;
        }
    }

    public JobSchedulingPostProcessor() {
        this(new JobRegistrar());
    }

    private JobSchedulingPostProcessor(JobRegistrar registrar) {
        super(registrar);
        this.registrar = registrar;
    }

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        super.setBeanFactory(beanFactory);
        this.beanFactory = beanFactory;
        registrar.setBeanFactory(beanFactory);
    }

    @Override
    public void setEmbeddedValueResolver(StringValueResolver resolver) {
        super.setEmbeddedValueResolver(resolver);
        this.resolver = resolver;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        String outer = beanName.get();
        beanName.set(name);
        try {
            return super.postProcessAfterInitialization(bean, name);
        } finally {
            beanName.set(outer);
        }
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return super.requiresDestruction(bean) || owners.values().stream().anyMatch(owner -> owner.hasTarget(bean));
    }

    /**
     * A scope or a refresh destroys the target, and before version 7.1, Spring then keeps the timers of its proxy. They end when a
     * replacement is created and not before, because a scope creates it only on demand.
     */
    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (owners.values().stream().anyMatch(owner -> owner.hasTarget(bean))) {
            // Later versions know the timers only by the innermost target.
            super.postProcessBeforeDestruction(Proxies.targetOf(bean), name);
        }
        release(bean, name);
        owners.replaceAll(
                (job, owner) -> owner.hasTarget(bean) ? new Owner(owner.bean(), owner.method(), true) : owner);
    }

    @SuppressWarnings("ReferenceEquality")
    private void release(Object bean, String name) {
        super.postProcessBeforeDestruction(bean, name);
        owners.values().removeIf(owner -> owner.bean() == bean);
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        ScheduledMethod declared = ScheduledMethod.of(AopProxyUtils.ultimateTargetClass(bean), method);
        JobOptions options = options(declared, bean);
        JobRegistrar.Declarer declarer = options == null
                ? adopt(declared, bean, zone(scheduled))
                : new JobRegistrar.Declaration(
                        options,
                        method,
                        zone(scheduled),
                        CallFollower.follow(method, bean),
                        declared.annotation().preventOverlap(),
                        declared.annotation().otherwise() == LeaderOnly.Otherwise.SKIP);
        registrar.declare(declarer, () -> super.processScheduled(scheduled, method, bean));
        if (options != null) {

            unreported.put(options, declared.isPartlyOff(resolver));
            reportSwitches();
        }
    }

    /** A mocked scheduler has no clock. */
    private Clock clock() {
        return Optional.ofNullable(registrar.getScheduler())
                .map(TaskScheduler::getClock)
                .orElseGet(Clock::systemDefaultZone);
    }

    /** Returns null unless the method has ShedLock's annotation in place of {@link LeaderOnly}, and the application wants it as a job. */
    private JobRegistrar.@Nullable Declarer adopt(ScheduledMethod declared, Object bean, @Nullable ZoneId zone) {
        String owner = beanName.get();
        if (owner == null
                || !(beanFactory instanceof ConfigurableListableBeanFactory beans)
                || !AdoptionSettings.hasSchedulerLock(declared.method())
                || rules.otherwise(declared.type(), declared.method()) != null
                || !declared.isOn(resolver)) {
            return null;
        }
        Environment environment =
                beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class);
        return AdoptionSettings.isEnabled(environment)
                ? adoption(beans, environment).prepare(owner, bean, declared, zone)
                : null;
    }

    private synchronized ShedLockAdoption adoption(ConfigurableListableBeanFactory beans, Environment environment) {
        if (adoption == null) {
            adoption = new ShedLockAdoption(beans, environment);
        }
        return adoption;
    }

    /** Spring registers no task for the expression {@code -}, so the jobs learn of that, and of their callbacks, once there is a scheduler. */
    private void reportSwitches() {
        if (registrar.getScheduler() == null || unreported.isEmpty()) {
            return;
        }
        Map<JobOptions, Boolean> switches = Map.copyOf(unreported);
        switches.forEach(unreported::remove);
        Clock clock = clock();
        BeanFactory beans = Objects.requireNonNull(beanFactory);
        Optional.ofNullable(ContextJobs.in(beans))
                .ifPresent(jobs -> switches.forEach((options, off) -> {
                    jobs.setSwitchedOff(options, off, clock);
                    jobs.waitFor(options.name(), Preparations.of(beans));
                    if (!options.leadership().isEmpty()) {
                        beans.getBeanProvider(Coordinator.class)
                                .ifAvailable(names ->
                                        jobs.onNameNeeded(options.name(), () -> names.prefer(options.leadership())));
                    }
                }));
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ApplicationContextEvent event) {
        super.onApplicationEvent(event);
        reportSwitches();
        if (event instanceof ContextRefreshedEvent
                && beanFactory != null
                && event.getApplicationContext().getAutowireCapableBeanFactory() == beanFactory) {
            NodeJobs jobs = owners.isEmpty() ? null : ContextJobs.in(beanFactory);
            if (jobs != null) {
                jobs.requireSameZones();
            }
            if (adoption != null) {
                adoption.logSummary();
            }
        }
    }

    /** Returns null for a method that is no job: it is not leader-only, or its bean has several instances and so no identity. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable JobOptions options(ScheduledMethod declared, Object bean) {
        Class<?> type = declared.type();
        Method method = declared.method();
        String owner = beanName.get();
        if (owner == null || rules.otherwise(type, method) == null || isPrototype(owner)) {
            return null;
        }

        LeaderOnly annotation = declared.annotation();
        String name = declared.jobName(owner, resolver);
        boolean hasStatedName = declared.hasStatedName(resolver);
        if (hasStatedName && !JOB_NAME.matcher(name).matches()) {
            throw fault(
                    "The job name '" + name + "' of " + method + " is invalid.",
                    "Use up to 200 letters, digits and the characters . _ - : $ #");
        }

        if (!hasStatedName) {
            KotlinNames.warning(method, "job", name, "its record").ifPresent(logger::warn);
        }
        Owner former = owners.get(name);
        if (former != null && former.destroyed()) {
            release(former.bean(), owner);
        }
        Owner first = owners.computeIfAbsent(name, unowned -> new Owner(bean, method, false));
        if (first.bean() == bean && first.method().equals(method)) {
            return new JobOptions(
                    name,
                    leadership(annotation, method),
                    annotation.catchUp(),
                    annotation.rerunInterrupted(),
                    new DeclaredTimeouts((ConfigurableBeanFactory) Objects.requireNonNull(beanFactory))
                            .of(type, method),
                    annotation.waitForUnfinished(),
                    AdoptionSettings.hasSchedulerLock(method),
                    null,
                    new DeclaredRetries((ConfigurableBeanFactory) beanFactory).of(declared));
        }
        if (!hasStatedName) {
            throw fault(
                    "The runs of " + method + " cannot be recorded for a second instance of the bean '" + owner
                            + "', so a failover could lose them.",
                    "Move the method to a singleton bean that serves all instances.");
        }
        throw fault(
                "The job name '" + name + "' is used by " + first.method() + " and by " + method + " of the bean '"
                        + owner + "'.",
                "Give each scheduled method its own name, or remove the attribute job to derive one from the bean's name.");
    }

    private String leadership(LeaderOnly annotation, Method method) {
        return new LeadershipNames((ConfigurableBeanFactory) Objects.requireNonNull(beanFactory))
                .require(annotation.name(), method.toString());
    }

    private boolean isPrototype(String name) {
        return beanFactory != null && beanFactory.containsBean(name) && beanFactory.isPrototype(name);
    }

    private @Nullable ZoneId zone(Scheduled scheduled) {
        String zone = scheduled.cron().isEmpty() ? "" : resolve(scheduled.zone());
        try {
            return zone.isEmpty() ? null : StringUtils.parseTimeZoneString(zone).toZoneId();
        } catch (IllegalArgumentException reportedBySpring) {
            return null;
        }
    }

    private String resolve(String value) {
        return Objects.requireNonNullElse(resolver.resolveStringValue(value), "")
                .strip();
    }

    private static OmniPaxosStartupException fault(String description, String action) {
        return new OmniPaxosStartupException(List.of(new StartupFault(description, action)));
    }
}
