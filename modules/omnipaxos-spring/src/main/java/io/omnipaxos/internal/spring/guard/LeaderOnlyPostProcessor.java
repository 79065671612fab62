package io.omnipaxos.internal.spring.guard;

import io.omnipaxos.internal.spring.async.AwaitedPublisher;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.checks.Guard;
import io.omnipaxos.internal.spring.checks.GuardedMethods;
import io.omnipaxos.internal.spring.checks.Refusal;
import io.omnipaxos.internal.spring.checks.Supertypes;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.MethodEntry;
import io.omnipaxos.internal.spring.guard.exclusive.ExclusiveInterceptor;
import io.omnipaxos.internal.spring.guard.exclusive.ExclusiveMethods;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyInterceptor;
import io.omnipaxos.internal.spring.guard.runonce.RunOnceInterceptor;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.names.LeadershipResolver;
import io.omnipaxos.internal.spring.node.NoCoordination;
import io.omnipaxos.internal.spring.observation.ExclusiveObserver;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.internal.spring.timers.Timers;
import io.omnipaxos.internal.spring.work.Preparations;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.Pointcuts;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;

/**
 * Puts the guards around beans with leader-only, exclusive or run-once methods.
 *
 * <p>Its place is inside {@code @Async} and {@code @Retryable}, so that the check is made on the thread that does the
 * work and again for each attempt, and outside {@code @Transactional}, so that nothing is begun in vain. The lock is
 * taken after the leader check and after method security, so that a caller who is refused cannot keep others waiting.
 */
public final class LeaderOnlyPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInstantiationAwareBeanPostProcessor, SmartInitializingSingleton {

    private static final long serialVersionUID = 1L;

    private final transient LeaderOnlyRules rules;
    private final transient Supplier<Leadership> leadership;
    private final transient Supplier<LeaderOnlyCalls> calls;
    private final transient Advisor ofFurtherCalls;
    private final transient ExclusiveMethods exclusiveMethods;
    private final transient Advisor exclusive;
    private final transient RunOnceInterceptor runOnceMethods;
    private final transient Advisor runOnce;
    private final transient Advisor runOnceCheck;
    private final transient Advisor nextToMethod;
    private final transient Advisor inTransaction;
    private transient volatile Supplier<CallFencing> fencing = () -> CallFencing.UNAVAILABLE;
    private transient volatile Supplier<Timers> timers = LeaderOnlyPostProcessor::ordinaryTimers;
    private transient volatile Supplier<Preparations> preparations = SingletonSupplier.of(new Preparations());
    private final transient Advisor lockCheck;
    private transient volatile Supplier<ExclusiveObserver> observer = () -> ExclusiveObserver.NONE;
    private transient volatile Supplier<FencedLocks> locks = LeaderOnlyPostProcessor::noLocks;
    private transient volatile UnaryOperator<String> placeholders = UnaryOperator.identity();
    private transient volatile @Nullable ConfigurableListableBeanFactory beans;
    private transient volatile Supplier<Leaderships> named = LeaderOnlyPostProcessor::noNames;

    /**
     * Makes the processor.
     *
     * @param leadership asked at each call, as no bean is looked up as early as this processor is made
     * @param calls told what becomes of each call
     */
    public LeaderOnlyPostProcessor(
            LeaderOnlyRules rules, Supplier<Leadership> leadership, Supplier<LeaderOnlyCalls> calls) {
        this.rules = rules;
        this.leadership = leadership;
        this.calls = calls;
        LeaderOnlyInterceptor guard = new LeaderOnlyInterceptor(
                rules,
                new LeadershipResolver(leadership, () -> named.get()),
                name -> placeholders.apply(name),
                calls,
                () -> fencing.get(),
                () -> timers.get(),
                () -> preparations.get());
        this.advisor = new DefaultPointcutAdvisor(new GuardPointcut(rules, Guard.LEADER_ONLY), guard);
        this.ofFurtherCalls =
                new DefaultPointcutAdvisor(new GuardPointcut(rules, Guard.LEADER_ONLY), guard.ofFurtherCalls());
        this.exclusiveMethods = new ExclusiveMethods(rules, text -> placeholders.apply(text));
        ExclusiveInterceptor lock = new ExclusiveInterceptor(
                exclusiveMethods::of, () -> locks.get(), () -> fencing.get(), () -> observer.get());
        this.exclusive = new DefaultPointcutAdvisor(new GuardPointcut(rules, Guard.EXCLUSIVE), lock);
        this.runOnceMethods =
                new RunOnceInterceptor(rules, () -> Objects.requireNonNull(beans, "@RunOnce needs a bean factory"));
        Pointcut once = new GuardPointcut(rules, Guard.RUN_ONCE);
        this.runOnce = new DefaultPointcutAdvisor(once, runOnceMethods);
        this.runOnceCheck = new DefaultPointcutAdvisor(once, (MethodInterceptor) RunOnceInterceptor::nextToMethod);
        Pointcut guarded = Pointcuts.union(
                once,
                Pointcuts.union(
                        new GuardPointcut(rules, Guard.LEADER_ONLY), new GuardPointcut(rules, Guard.EXCLUSIVE)));
        this.nextToMethod = new DefaultPointcutAdvisor(guarded, (MethodInterceptor)
                call -> fencing.get().proceedToMethod(call, () -> MethodEntry.proceed(call)));
        this.inTransaction = new DefaultPointcutAdvisor(
                guarded, (MethodInterceptor) call -> fencing.get().proceedInTransaction(call));
        this.lockCheck = new DefaultPointcutAdvisor(new GuardPointcut(rules, Guard.EXCLUSIVE), lock.nextToMethod());
        setProxyTargetClass(true);
        setOrder(Ordered.LOWEST_PRECEDENCE - 2);
    }

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        super.setBeanFactory(beanFactory);
        named = SingletonSupplier.of(
                () -> beanFactory.getBeanProvider(Leaderships.class).getIfAvailable(LeaderOnlyPostProcessor::noNames));
        locks = SingletonSupplier.of(
                () -> beanFactory.getBeanProvider(FencedLocks.class).getIfAvailable(LeaderOnlyPostProcessor::noLocks));
        timers = SingletonSupplier.of(
                () -> beanFactory.getBeanProvider(Timers.class).getIfUnique(LeaderOnlyPostProcessor::ordinaryTimers));
        preparations = SingletonSupplier.of(() -> Preparations.of(beanFactory));
        fencing = SingletonSupplier.of(() -> CallFencing.of(beanFactory));
        observer = SingletonSupplier.of(() ->
                beanFactory.getBeanProvider(ExclusiveObserver.class).getIfAvailable(() -> ExclusiveObserver.NONE));
        if (beanFactory instanceof ConfigurableBeanFactory configurable) {
            placeholders = new LeadershipNames(configurable)::resolve;
        }
        if (beanFactory instanceof ConfigurableListableBeanFactory listable) {
            beans = listable;
        }
    }

    List<StartupFault> declareRunOnce(String beanName, Class<?> type) {
        return runOnceMethods.declare(beanName, type);
    }

    private static Timers ordinaryTimers() {
        return new Timers(false, DaylightSaving.METHOD, false);
    }

    private static Leaderships noNames() {
        return new NoCoordination("there is no Leaderships bean");
    }

    private static FencedLocks noLocks() {
        return new NoCoordination("there is no FencedLocks bean").locks();
    }

    /** Looks up what calls need, so that none of them does: it may come on any thread, while others make beans. */
    @Override
    public void afterSingletonsInstantiated() {
        Objects.requireNonNull(leadership.get());
        Objects.requireNonNull(named.get());
        Objects.requireNonNull(calls.get());
        Objects.requireNonNull(fencing.get());
        Objects.requireNonNull(timers.get());
        Objects.requireNonNull(preparations.get());
        if (!exclusiveMethods.isEmpty()) {
            Objects.requireNonNull(locks.get());
            Objects.requireNonNull(observer.get());
        }
    }

    /**
     * Asked for where circular references are allowed and one leads back to a bean that is being made. Others would get
     * it without its guard. Spring then drops it and makes it again, but the scheduled work of the first one runs on.
     */
    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        Class<?> type = AopUtils.getTargetClass(bean);
        if (LeaderOnlyRules.isCandidate(type) && !rules.of(type).isEmpty()) {
            throw new OmniPaxosStartupException(
                    List.of(Refusal.circularReference(rules.of(type).guard(), beanName, type)));
        }
        return bean;
    }

    /** Before a proxy is tried: what was made by a factory may be of another class than the factory declares. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        Class<?> type = AopUtils.getTargetClass(bean);
        if (LeaderOnlyRules.isCandidate(type)) {
            List<StartupFault> faults = new ArrayList<>(rules.of(type).faults());
            faults.addAll(exclusiveMethods.faults(type));
            faults.addAll(runOnceMethods.faults(beanName, type));
            if (!faults.isEmpty()) {
                throw new OmniPaxosStartupException(faults);
            }
        }
        enableReactorPropagation(type);
        return bean;
    }

    private void enableReactorPropagation(Class<?> type) {
        if (LeaderOnlyRules.isCandidate(type) && rules.of(type).returnsPublishers()) {
            AwaitedPublisher.enableContextPropagation();
        }
    }

    /** Once, also where one object is a bean under several names: each call is checked and counted once. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (LeaderOnlyVerifier.isGuarded(bean)) {
            return bean;
        }
        if (bean instanceof Advised advised && advised.getTargetClass() == null && !advised.isFrozen()) {
            guard(advised, bean.getClass());
            return bean;
        }
        if (bean instanceof Advised advised
                && !advised.isFrozen()
                && !(bean instanceof AopInfrastructureBean)
                && isEligible(AopUtils.getTargetClass(bean))) {
            int place = behindOtherThreads(advised);
            advised.addAdvisor(place, Objects.requireNonNull(advisor));
            // Other advice may lie between the guard and the method now, and call that more than once.
            advised.addAdvisor(ofFurtherCalls);
            addLock(advised, place + 1);
            addInTransaction(advised);
            advised.addAdvisor(nextToMethod);
            return bean;
        }
        return super.postProcessAfterInitialization(bean, beanName);
    }

    @Override
    protected boolean isEligible(Class<?> type) {
        return LeaderOnlyRules.isCandidate(type) && !rules.of(type).isEmpty();
    }

    @Override
    protected void customizeProxyFactory(ProxyFactory proxy) {
        addLock(proxy, proxy.getAdvisorCount());
        proxy.addAdvisor(nextToMethod);
    }

    /** Behind method security, unless the application has ordered its transactions before that. */
    private void addLock(Advised proxy, int earliest) {
        GuardedMethods guarded = rules.of(Objects.requireNonNull(proxy.getTargetClass()));
        Advisor[] advisors = proxy.getAdvisors();
        int place = earliest;
        for (int next = earliest; next < advisors.length && !isOf("transaction", advisors[next]); next++) {
            if (isOf("security", advisors[next])) {
                place = next + 1;
            }
        }
        if (!guarded.exclusive().isEmpty()) {
            proxy.addAdvisor(place, exclusive);
            proxy.addAdvisor(lockCheck);
        }
        if (!guarded.runOnce().isEmpty()) {
            proxy.addAdvisor(place, runOnce);
            proxy.addAdvisor(runOnceCheck);
        }
    }

    private void addInTransaction(Advised proxy) {
        Advisor[] advisors = proxy.getAdvisors();
        for (int place = advisors.length; place > 0; place--) {
            if (isOf("transaction", advisors[place - 1])) {
                proxy.addAdvisor(place, inTransaction);
                return;
            }
        }
    }

    private static boolean isOf(String springProject, Advisor advisor) {
        return Supertypes.of(advisor.getAdvice().getClass()).stream()
                .anyMatch(type -> type.getName().startsWith("org.springframework." + springProject + "."));
    }

    /** An application may give {@code @Async} an order of its own, so that it is there already. */
    private static int behindOtherThreads(Advised proxy) {
        Advisor[] advisors = proxy.getAdvisors();
        int place = advisors.length;
        while (place > 0 && !(advisors[place - 1].getAdvice() instanceof AsyncExecutionInterceptor)) {
            place--;
        }
        return place;
    }

    /**
     * Guards a proxy without a target, as an HTTP client is. At a call, Spring would ask about the interface that has the
     * method, which may be one that the annotated interface extends.
     */
    private void guard(Advised proxy, Class<?> type) {
        if (LeaderOnlyRules.isCandidate(type) && !rules.of(type).isEmpty()) {
            enableReactorPropagation(type);
            // The last advice of such a proxy does the work of the method.
            for (Guard guard : Guard.values()) {
                proxy.addAdvisor(Math.max(0, proxy.getAdvisorCount() - 1), forAllInterfaces(type, guard, nextToMethod));
            }
            proxy.addAdvisor(0, forAllInterfaces(type, Guard.RUN_ONCE, runOnce));
            proxy.addAdvisor(0, forAllInterfaces(type, Guard.EXCLUSIVE, exclusive));
            proxy.addAdvisor(0, forAllInterfaces(type, Guard.LEADER_ONLY, Objects.requireNonNull(advisor)));
        }
    }

    private Advisor forAllInterfaces(Class<?> type, Guard guard, Advisor ofGuard) {
        StaticMethodMatcherPointcut pointcut = new StaticMethodMatcherPointcut() {
            @Override
            public boolean matches(Method method, Class<?> declaring) {
                return rules.of(type).has(guard, method);
            }
        };
        return new DefaultPointcutAdvisor(pointcut, ofGuard.getAdvice());
    }
}
