package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.async.AwaitedCoroutine;
import io.omnipaxos.internal.spring.async.AwaitedPublisher;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.reflection.ListenerMethods;
import io.omnipaxos.internal.spring.reflection.Proxies;
import io.omnipaxos.internal.spring.work.LibraryCallbacks;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.annotation.Order;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * One method of one bean that is told of changes.
 *
 * @param receiver the bean, or what is behind its proxy where the proxy does not have the method
 * @param name the unresolved {@code name} attribute
 * @param affectsWork see {@link CallbackKind#affectsWork}
 */
record Callback(
        CallbackKind kind,
        String beanName,
        Object receiver,
        Method method,
        int order,
        String name,
        boolean usedByWork,
        boolean affectsWork) {

    static Callback of(CallbackKind kind, String beanName, Object bean, Method method) {
        int order = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
                .get(Order.class)
                .getValue("value", Integer.class)
                .orElse(Ordered.LOWEST_PRECEDENCE);
        Method exposed = ClassUtils.getInterfaceMethodIfPossible(method, AopUtils.getTargetClass(bean));
        int modifiers = method.getModifiers();
        boolean isPackagePrivate = (modifiers & (Modifier.PUBLIC | Modifier.PROTECTED | Modifier.PRIVATE)) == 0;
        boolean isOverridable = !Modifier.isPrivate(modifiers)
                && !Modifier.isFinal(modifiers)
                && (!isPackagePrivate || isInPackageOf(method, bean));
        String name = bean instanceof LibraryCallbacks own ? own.leadershipName() : kind.nameOn(method);
        boolean usedByWork = kind.isUsedByWork(method);
        boolean affectsWork = !(bean instanceof LifecycleGroup) && kind.affectsWork(method);
        return isOverridable && exposed.getDeclaringClass().isInstance(bean)
                ? new Callback(kind, beanName, bean, accessible(exposed), order, name, usedByWork, affectsWork)
                : new Callback(
                        kind,
                        beanName,
                        Proxies.targetOf(bean),
                        accessible(method),
                        order,
                        name,
                        usedByWork,
                        affectsWork);
    }

    /** Whether it starts work, or a source of work, and so follows the elected callbacks. */
    boolean startsWork() {
        return kind == CallbackKind.TASK || (kind == CallbackKind.ELECTED && receiver instanceof LifecycleGroup);
    }

    /** Whether work waits for it. */
    boolean preparesWork() {
        return kind == CallbackKind.ELECTED && !startsWork();
    }

    /** Whether it must not be called while work is running. */
    boolean excludesWork() {
        return usedByWork || (preparesWork() && affectsWork);
    }

    /** A proxy is in the package of the class that it extends. */
    private static boolean isInPackageOf(Method method, Object bean) {
        return method.getDeclaringClass()
                .getPackageName()
                .equals(bean.getClass().getPackageName());
    }

    private static Method accessible(Method method) {
        ReflectionUtils.makeAccessible(method);
        return method;
    }

    /** Whether it is one of this bean, which may be the one behind the proxy. */
    @SuppressWarnings("ReferenceEquality")
    boolean isOf(Object bean) {
        return Proxies.targetOf(receiver) == Proxies.targetOf(bean);
    }

    /** The bean behind any proxies. */
    Object target() {
        return Proxies.targetOf(receiver);
    }

    /** Calls it with those of the facts that it takes, and waits for its coroutine or for the publisher of a task. */
    void invoke(List<Object> facts) throws Throwable {
        Object[] arguments = ListenerMethods.parameters(method).stream()
                .map(parameter ->
                        facts.stream().filter(parameter::isInstance).findFirst().orElseThrow())
                .toArray();
        Execution execution = execution();
        boolean task = kind == CallbackKind.TASK;
        if (execution == Execution.SUSPENDING) {
            AwaitedCoroutine.awaitFunction(method, receiver, arguments, task);
            return;
        }
        Object result;
        try {
            result = method.invoke(receiver, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
        if (task && execution == Execution.FLOW) {
            AwaitedCoroutine.awaitFlow(result);
        } else if (task && execution.isPublisher()) {
            AwaitedPublisher.awaitResult(result);
        }
    }

    Execution execution() {
        return Execution.of(target().getClass(), method);
    }

    /** Class and name of the method, in words. */
    String methodName() {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
    }

    @Override
    public String toString() {
        return kind.annotationName() + " " + methodName();
    }
}
