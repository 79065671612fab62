package io.omnipaxos.internal.spring.timers;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;

/**
 * Determines whether a call comes from the timer of a {@code @Scheduled} annotation. It reads the stack, which works with any
 * scheduler and any annotation processor, and whether or not runs are recorded.
 */
public final class TimerCalls {

    private static final String ATTRIBUTE = TimerCalls.class.getName();

    /** Obtains the publisher of a reactive method, and subscribes to a suspending function. */
    private static final String REACTIVE_SUPPORT =
            "org.springframework.scheduling.annotation.ScheduledAnnotationReactiveSupport";

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private TimerCalls() {}

    /** Stores the answer in an invocation that continues later or on another thread. */
    public static void remember(MethodInvocation invocation) {
        if (invocation instanceof ProxyMethodInvocation ofProxy) {
            ofProxy.setUserAttribute(ATTRIBUTE, includes(invocation));
        }
    }

    /** Returns whether a timer has made this call. */
    public static boolean includes(MethodInvocation invocation) {
        if (!(invocation instanceof ProxyMethodInvocation ofProxy)) {
            return false;
        }
        return ofProxy.getUserAttribute(ATTRIBUTE) instanceof Boolean remembered
                ? remembered
                : STACK.walk(frames -> beginsWithTimer(frames.iterator(), ofProxy));
    }

    /** Returns whether a method has a timer. */
    public static boolean isScheduled(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                || AnnotatedElementUtils.hasAnnotation(method, Schedules.class);
    }

    private static boolean beginsWithTimer(Iterator<StackFrame> frames, ProxyMethodInvocation invocation) {
        // Frames of reflection are hidden, so the frame above Spring's runnable is the method that it calls.
        StackFrame callee = frames.next();
        boolean calledHere = false;
        while (frames.hasNext()) {
            StackFrame frame = frames.next();
            if (frame.getDeclaringClass() == ScheduledMethodRunnable.class) {
                return isProxyOf(callee, invocation);
            }
            if (frame.getClassName().startsWith(REACTIVE_SUPPORT)) {
                // Within a subscription, a call through the proxy is the application's, unless it starts the timer's
                // coroutine.
                return isProxyOf(callee, invocation)
                        || !calledHere
                        || KotlinDetector.isSuspendingFunction(invocation.getMethod());
            }
            calledHere |= isProxyOf(frame, invocation);
            callee = frame;
        }
        return false;
    }

    private static boolean isProxyOf(StackFrame frame, ProxyMethodInvocation invocation) {
        Class<?> type = frame.getDeclaringClass();
        return frame.getMethodName().equals(invocation.getMethod().getName())
                && (Proxy.isProxyClass(type) || ClassUtils.getUserClass(type).isInstance(invocation.getProxy()));
    }
}
