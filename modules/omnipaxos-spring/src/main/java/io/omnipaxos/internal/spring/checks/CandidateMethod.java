package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.reflection.ListenerMethods;
import io.omnipaxos.internal.spring.timers.ScheduledMethod;
import io.omnipaxos.internal.spring.timers.TimerCalls;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.NamedLeaderRevokedEvent;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.RunOnce;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/**
 * A method that may be leader-only or exclusive, and what it is to Spring. Annotations of optional libraries go by their names.
 *
 * @param type the class of the bean, which may have inherited the method
 */
public record CandidateMethod(Class<?> type, Method method, MergedAnnotations annotations) {

    private static final String CONTROLLER = "org.springframework.stereotype.Controller";

    /** What makes a method of a controller handle requests. */
    private static final List<String> MAPPINGS = List.of(
            "org.springframework.web.bind.annotation.RequestMapping",
            "org.springframework.web.service.annotation.HttpExchange");

    /** The annotations of listeners for JMS, AMQP, Kafka and Pulsar carry the first one. */
    private static final List<String> MESSAGE_LISTENERS = List.of(
            "org.springframework.messaging.handler.annotation.MessageMapping",
            "org.springframework.integration.annotation.ServiceActivator",
            "io.awspring.cloud.sqs.annotation.SqsListener");

    /** Asks again and again, and takes null for nothing. */
    private static final String POLLED = "org.springframework.integration.annotation.InboundChannelAdapter";

    private static final List<Class<?>> STARTUP_EVENTS =
            List.of(ContextRefreshedEvent.class, ApplicationStartedEvent.class, ApplicationReadyEvent.class);

    private static final String QUARTZ_JOB = "org.quartz.Job";
    private static final String QUARTZ_CONTEXT = "org.quartz.JobExecutionContext";

    public CandidateMethod(Class<?> type, Method method) {
        this(type, method, MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY));
    }

    /** {@link Otherwise#AUTO} for a listener of events of which only some are raised by every node. */
    Otherwise automatic() {
        if (isListener() && isSkippable()) {
            return switch (raised()) {
                case BY_EVERY_NODE -> Otherwise.SKIP;
                case BY_ONE_NODE -> Otherwise.REJECT;
                case BY_EITHER -> Otherwise.AUTO;
            };
        }
        return isSkippable() && (isRunner() || isQuartzJob() || isPolled()) ? Otherwise.SKIP : Otherwise.REJECT;
    }

    /** Whether the node itself begins a call, with nobody who could be told to ask again. */
    boolean isBegunByNode() {
        return isScheduled() || isRunner() || isQuartzJob() || isPolled() || isListener() || isMessageListener();
    }

    /** Whether Spring calls it because of its annotation, whoever else may see it. */
    boolean isCalledByAnnotation() {
        return isScheduled() || is(EventListener.class) || isMessageListener() || isMvcHandler();
    }

    /** Whether nobody misses a result. */
    boolean isSkippable() {
        return isVoid()
                || execution().isStream()
                || ((isListener() || isPolled()) && !method.getReturnType().isPrimitive());
    }

    public boolean returnsOptional() {
        return method.getReturnType() == Optional.class;
    }

    boolean isScheduled() {
        return TimerCalls.isScheduled(method);
    }

    /** Whether it is scheduled and must not overlap itself, and has no lock that decides this. */
    boolean takesTurns() {
        return isScheduled()
                && ScheduledMethod.of(type, method).annotation().preventOverlap()
                && !Modifier.isSynchronized(method.getModifiers())
                && !is(Exclusive.class)
                && !annotations.isPresent(ExclusiveRefusal.SCHEDULER_LOCK);
    }

    /** Whether it listens to events of one node, and its exception does not reach the publisher. */
    boolean isDetachedListener() {
        boolean afterCommit = annotations
                .get("org.springframework.transaction.event.TransactionalEventListener")
                .getValue("phase")
                .filter(phase -> !phase.toString().equals("BEFORE_COMMIT"))
                .isPresent();
        return isListener() && (afterCommit || is(Async.class)) && raised() == Raised.BY_ONE_NODE;
    }

    boolean isRunner() {
        return method.getName().equals("run")
                && ((CommandLineRunner.class.isAssignableFrom(type) && takes(String[].class.getName()))
                        || (ApplicationRunner.class.isAssignableFrom(type)
                                && takes(ApplicationArguments.class.getName())));
    }

    boolean isQuartzJob() {
        return isVoid() && takes(QUARTZ_CONTEXT);
    }

    /** Quartz sets the data of a job before it runs it, and gives up a job of which a setter throws. */
    boolean takesJobData() {
        String name = method.getName();
        return name.startsWith("set")
                && name.length() > 3
                && Character.isUpperCase(name.charAt(3))
                && method.getParameterCount() == 1
                && Supertypes.of(type).stream().anyMatch(each -> each.getName().equals(QUARTZ_JOB));
    }

    /** Whether it hears of the end of a leadership as {@code @OnLeaderRevoked} does: when this node leads no more. */
    boolean isToldOfRevocation() {
        return listensOnlyTo(LeaderRevokedEvent.class) || listensOnlyTo(NamedLeaderRevokedEvent.class);
    }

    boolean listensOnlyTo(Class<?> event) {
        return ListenerMethods.eventsOf(method).equals(List.of(event));
    }

    private boolean isPolled() {
        return annotations.isPresent(POLLED);
    }

    private boolean takes(String parameter) {
        return method.getParameterCount() == 1
                && method.getParameterTypes()[0].getName().equals(parameter);
    }

    boolean isListener() {
        return is(EventListener.class) || isApplicationListener();
    }

    boolean isApplicationListener() {
        return method.getName().equals("onApplicationEvent") && ApplicationListener.class.isAssignableFrom(type);
    }

    /** Where the events come from that this listener is for. */
    Raised raised() {
        return Raised.of(events());
    }

    /** Whether the start of the application is its only event, and no election calls it later. */
    boolean listensOnlyToStartup() {
        return isListener() && !is(OnLeaderElected.class) && STARTUP_EVENTS.containsAll(events());
    }

    private List<Class<?>> events() {
        return is(EventListener.class) ? ListenerMethods.eventsOf(method) : List.of(method.getParameterTypes());
    }

    /** Whether it listens to events of both kinds, and gets none of them from which to tell. */
    boolean isBlindListener() {
        return isListener() && method.getParameterCount() == 0 && raised() == Raised.BY_EITHER;
    }

    boolean isMvcHandler() {
        return MAPPINGS.stream().anyMatch(annotations::isPresent);
    }

    /** Whether the class of the bean is one whose methods may handle requests. */
    boolean isOfController() {
        return MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY).isPresent(CONTROLLER);
    }

    boolean isMessageListener() {
        return MESSAGE_LISTENERS.stream().anyMatch(annotations::isPresent);
    }

    boolean is(Class<? extends Annotation> annotation) {
        return annotations.isPresent(annotation);
    }

    /** Includes suspending functions that return {@code Unit}. */
    boolean isVoid() {
        return new MethodParameter(method, -1).getParameterType() == void.class;
    }

    public Execution execution() {
        return Execution.of(type, method);
    }

    boolean isStatic() {
        return Modifier.isStatic(method.getModifiers());
    }

    boolean isPrivate() {
        return Modifier.isPrivate(method.getModifiers());
    }

    boolean isFinal() {
        return Modifier.isFinal(method.getModifiers()) && !Proxy.isProxyClass(type);
    }

    /** Whether only the package of a class above that of the bean sees it, so that no proxy of the bean can override it. */
    boolean isHidden() {
        int visible = Modifier.PUBLIC | Modifier.PROTECTED | Modifier.PRIVATE;
        return (method.getModifiers() & visible) == 0
                && !method.getDeclaringClass().getPackageName().equals(type.getPackageName());
    }

    /** Whether the class of the bean has it from another one, which says nothing about leaders. */
    boolean isOnlyInherited() {
        return method.getDeclaringClass() != type
                && !is(LeaderOnly.class)
                && !is(Exclusive.class)
                && !is(RunOnce.class);
    }

    boolean isKotlin() {
        return KotlinDetector.isKotlinType(method.getDeclaringClass());
    }

    /** As a person would find it in the code. */
    public String description() {
        Stream<String> parameters = Arrays.stream(method.getParameterTypes()).map(Class::getSimpleName);
        return owner().getName() + "." + method.getName() + parameters.collect(Collectors.joining(", ", "(", ")"));
    }

    /** The class of the bean; for a proxy of interfaces the one that has the method. */
    public Class<?> owner() {
        return Proxy.isProxyClass(type)
                ? ClassUtils.getInterfaceMethodIfPossible(method, type).getDeclaringClass()
                : type;
    }
}
