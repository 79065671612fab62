package io.omnipaxos.internal.jobs.shedlock;

import io.omnipaxos.internal.jobs.launch.CallFollower;
import io.omnipaxos.internal.jobs.runtime.LockAttempt;
import io.omnipaxos.internal.jobs.runtime.RunCall;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockConfigurationExtractor;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** A scheduled method with ShedLock's advice. Tells a run whether that advice has let it enter, and passes other calls on. Thread-safe. */
final class LockedMethod {

    private static final String ADVISOR = "net.javacrumbs.shedlock.spring.aop.MethodProxyScheduledLockAdvisor";

    private static final String CALL = LockedMethod.class.getName();
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.:-]{1,64}");

    private final String label;
    private final Object bean;
    private final Method method;

    /** The call that has the lock. An inner proxy does not see the attributes of the invocation. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable RunCall> locked = new ThreadLocal<>();

    /** Null until it is a job. */
    private volatile @Nullable AdoptedLock lock;

    LockedMethod(String label, Object bean, Method method) {
        this.label = label;
        this.bean = bean;
        this.method = method;
    }

    /** The names of its bean and its method. */
    String label() {
        return label;
    }

    /** Replicas that resolve a placeholder to different locks do different work, so each lock has its own job. */
    String job(LockConfigurationExtractor extractor) {
        String name = configuration(extractor).getName();
        if (name.equals(AdoptionSettings.schedulerLock(method).getString("name"))) {
            return label;
        }
        return label + ":" + (PLAIN_NAME.matcher(name).matches() ? name : Integer.toHexString(name.hashCode()));
    }

    Method method() {
        return method;
    }

    Class<?> type() {
        return AopProxyUtils.ultimateTargetClass(bean);
    }

    /** Returns its lock as ShedLock resolves it, with placeholders and defaults. */
    LockConfiguration configuration(LockConfigurationExtractor extractor) {
        return extractor
                .getLockConfiguration(new ScheduledMethodRunnable(bean, method))
                .orElseThrow();
    }

    /** Surrounds ShedLock's advice. Returns false if no proxy that can be changed applies it to the method. */
    boolean advise() {
        if (Modifier.isPrivate(method.getModifiers()) || Modifier.isStatic(method.getModifiers())) {
            return false;
        }
        for (Object layer = bean; layer instanceof Advised proxy; layer = AopProxyUtils.getSingletonTarget(layer)) {
            if (Modifier.isFinal(method.getModifiers()) && AopUtils.isCglibProxy(layer)) {
                return false;
            }
            Advisor[] advisors = proxy.getAdvisors();
            for (int index = 0; index < advisors.length && !proxy.isFrozen(); index++) {
                if (advisors[index].getClass().getName().equals(ADVISOR)) {
                    proxy.addAdvisor(index + 1, advisor(this::withLock));
                    proxy.addAdvisor(index, advisor(this::beforeLock));
                    innermost(proxy).addAdvisor(advisor(this::enter));
                    return true;
                }
            }
        }
        return false;
    }

    private static Advised innermost(Advised proxy) {
        return AopProxyUtils.getSingletonTarget(proxy) instanceof Advised inner && !inner.isFrozen()
                ? innermost(inner)
                : proxy;
    }

    private Advisor advisor(MethodInterceptor advice) {
        return new DefaultPointcutAdvisor(
                new StaticMethodMatcherPointcut() {
                    @Override
                    public boolean matches(Method called, Class<?> type) {
                        return called.getName().equals(method.getName()) && called.getParameterCount() == 0;
                    }
                },
                advice);
    }

    void adopt(AdoptedLock adopted) {
        lock = adopted;
    }

    private @Nullable Object beforeLock(MethodInvocation invocation) throws Throwable {
        AdoptedLock own = lock;
        RunCall call = own == null ? null : CallFollower.callOf(invocation);
        if (own == null || call == null || !(invocation instanceof ProxyMethodInvocation ofProxy)) {
            return invocation.proceed();
        }
        if (!call.admit()) {
            return null;
        }
        Throwable failure = null;
        try {
            LockAttempt attempt = call.lockAttempt();
            if (attempt != null
                    && (!attempt.beforeLock()
                            || (attempt.isLate()
                                    && !call.hasRunEntered()
                                    && own.wasTakenByOtherSince(call.scheduledAt())))) {
                return null;
            }
            call.skippedBecause("The lock '" + own.name() + "' is held by another caller, or for lockAtLeastFor");
            ofProxy.setUserAttribute(CALL, call);
            return invocation.proceed();
        } catch (Throwable thrown) {
            failure = thrown;
            throw thrown;
        } finally {
            call.completed(failure);
        }
    }

    private @Nullable Object withLock(MethodInvocation invocation) throws Throwable {
        RunCall call = callOf(invocation);
        if (call != null && !mayEnter(call, Objects.requireNonNull(lock))) {
            return emptyResult();
        }
        RunCall outer = locked.get();
        locked.set(call);
        try {
            return invocation.proceed();
        } finally {
            locked.set(outer);
        }
    }

    private static boolean mayEnter(RunCall call, AdoptedLock own) {
        call.skippedBecause("Other advice did not call the method");
        LockAttempt attempt = call.lockAttempt();
        if (attempt == null) {
            return true;
        } else if (!attempt.withLock()) {
            return false;
        }
        if (attempt.isLate()) {
            own.acquiredLate();
        }
        if (attempt.mayStayUnrecorded()) {
            own.markUnrecorded(call.scheduledAt());
        }
        return true;
    }

    /** As ShedLock returns it for a refused lock. */
    private @Nullable Object emptyResult() {
        return method.getReturnType() == Optional.class ? Optional.empty() : null;
    }

    /** Follows all other advice, which may catch the method's exception. */
    private @Nullable Object enter(MethodInvocation invocation) throws Throwable {
        RunCall passed = callOf(invocation);
        RunCall call = passed == null ? locked.get() : passed;
        return call == null ? invocation.proceed() : call.progress().enter(invocation::proceed);
    }

    private static @Nullable RunCall callOf(MethodInvocation invocation) {
        return invocation instanceof ProxyMethodInvocation ofProxy
                        && ofProxy.getUserAttribute(CALL) instanceof RunCall call
                ? call
                : null;
    }
}
