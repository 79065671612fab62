package io.omnipaxos.internal.spring.reflection;

import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The non-public fields and methods of other libraries that this one uses, because no public method has their effect. Each is found among the
 * superclasses of an object, so no optional library is loaded. Callers check for a member at startup. Thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker")
public enum NonPublicMember {

    /** Executors have a setter for their decorator, but no getter. */
    TASK_DECORATOR(
            "taskDecorator",
            "org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor",
            "org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler",
            "org.springframework.scheduling.concurrent.ConcurrentTaskExecutor",
            "org.springframework.core.task.SimpleAsyncTaskExecutor",
            "org.springframework.core.task.support.TaskExecutorAdapter"),

    ADAPTED_EXECUTOR("concurrentExecutor", "org.springframework.core.task.support.TaskExecutorAdapter"),

    /** Spring Security's wrappers submit to this executor on the calling thread. */
    SECURED_EXECUTOR("delegate", "org.springframework.security.concurrent.DelegatingSecurityContextExecutor"),

    /** Once it is set, the start of a registry ignores {@code autoStartup}. */
    REGISTRY_REFRESHED(
            "contextRefreshed",
            "org.springframework.kafka.config.KafkaListenerEndpointRegistry",
            "org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry",
            "org.springframework.jms.config.JmsListenerEndpointRegistry"),

    REGISTRY_ALWAYS_STARTS("alwaysStartAfterRefresh", "org.springframework.kafka.config.KafkaListenerEndpointRegistry"),

    /** The container keeps its closed consumers, and has no public method that makes it create new ones. */
    JMS_CONSUMERS("consumers", "org.springframework.jms.listener.SimpleMessageListenerContainer"),

    /** The manager that {@code <tx:annotation-driven>} names. */
    TRANSACTION_MANAGER_NAME(
            "getTransactionManagerBeanName()", "org.springframework.transaction.interceptor.TransactionAspectSupport"),

    /** What Spring gives to the application as the connection of its transaction. */
    HELD_CONNECTION("currentConnection", "org.springframework.jdbc.datasource.ConnectionHolder"),

    /** What takes the connection of a JPA transaction when JDBC code first needs it. */
    CONNECTION_HANDLE("connectionHandle", "org.springframework.jdbc.datasource.ConnectionHolder"),

    /** The threshold of the leak detection applies to a whole pool. */
    HIKARI_CANCEL_LEAK_TASK("cancelLeakTask()", "com.zaxxer.hikari.pool.ProxyConnection"),

    /** The driver's connection. The class around it is final, and applications cast to it. */
    HIKARI_DELEGATE("delegate", "com.zaxxer.hikari.pool.ProxyConnection"),

    /** Spring Boot's pool meters read this field, so a proxy needs a copy. */
    HIKARI_POOL("pool", "com.zaxxer.hikari.HikariDataSource"),

    MARIADB_CLIENT("currentClient", "org.mariadb.jdbc.client.impl.MultiPrimaryClient"),

    MARIADB_SOCKET("socket", "org.mariadb.jdbc.client.impl.StandardClient"),

    RABBIT_ADVICE_CHAIN(
            "getAdviceChain()", "org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer"),

    RABBIT_EVENT_PUBLISHER(
            "getApplicationEventPublisher()",
            "org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer");

    private final String memberName;

    private final List<String> owners;

    private final ClassValue<Optional<AccessibleObject>> members = new ClassValue<>() {
        @Override
        protected Optional<AccessibleObject> computeValue(Class<?> type) {
            return ownerOf(type).map(NonPublicMember.this::find).filter(AccessibleObject::trySetAccessible);
        }
    };

    NonPublicMember(String memberName, String... owners) {
        this.memberName = memberName;
        this.owners = List.of(owners);
    }

    /** Whether the object has the member, and it is accessible. */
    public boolean isIn(Object target) {
        return in(target.getClass()).isPresent();
    }

    /** Whether the object is of a class that had the member in the supported versions, but it is gone or inaccessible. */
    public boolean isMissingIn(Object target) {
        return !isIn(target) && ownerOf(target.getClass()).isPresent();
    }

    /** Throws {@link OmniPaxosStartupException} unless the object has the member. */
    public void require(Object target, String description) {
        if (!isIn(target)) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "Cannot make " + description + " leader-only, because " + memberName + " of "
                            + target.getClass().getName() + " is not accessible",
                    "Use the version of that library which a supported Spring Boot release manages.")));
        }
    }

    /** Returns null if the object does not have the member. */
    public @Nullable Object read(Object target) {
        return in(target.getClass())
                .map(member -> member instanceof Field field
                        ? ReflectionUtils.getField(field, target)
                        : ReflectionUtils.invokeMethod((Method) member, target))
                .orElse(null);
    }

    /** The member must be a field that the object has. */
    public void write(Object target, @Nullable Object value) {
        ReflectionUtils.setField((Field) in(target.getClass()).orElseThrow(), target, value);
    }

    /** Finds a method that several classes have without a common type. The method or its class may not be public. */
    public static @Nullable Method methodOf(Object target, String name, Class<?>... parameters) {
        Method method = ReflectionUtils.findMethod(target.getClass(), name, parameters);
        if (method != null) {
            ReflectionUtils.makeAccessible(method);
        }
        return method;
    }

    /** Copies the instance fields of a class and its superclasses. */
    static void copyFields(Class<?> type, Object source, Object target) {
        ReflectionUtils.doWithFields(
                type,
                field -> {
                    ReflectionUtils.makeAccessible(field);
                    field.set(target, field.get(source));
                },
                field -> !Modifier.isStatic(field.getModifiers()));
    }

    /** Copies the instance fields whose value in the target matches, and returns such a value, or null if there is none. */
    @SuppressWarnings("ReferenceEquality")
    public static @Nullable Object copyFields(Object source, Object target, Predicate<Object> matches) {
        AtomicReference<@Nullable Object> former = new AtomicReference<>();
        ReflectionUtils.doWithFields(
                target.getClass(),
                field -> {
                    Object value = field.trySetAccessible() ? field.get(target) : null;
                    if (value != null && (value == former.get() || matches.test(value))) {
                        former.set(value);
                        field.set(target, field.get(source));
                    }
                },
                ReflectionUtils.COPYABLE_FIELDS);
        return former.get();
    }

    /** Registers the members of all libraries that are present. */
    public static void registerHints(ReflectionHints hints, @Nullable ClassLoader loader) {
        for (NonPublicMember member : values()) {
            member.owners.stream()
                    .filter(owner -> ClassUtils.isPresent(owner, loader))
                    .forEach(owner -> member.in(ClassUtils.resolveClassName(owner, loader))
                            .ifPresent(found -> register(found, hints)));
        }
    }

    private static void register(AccessibleObject member, ReflectionHints hints) {
        if (member instanceof Field field) {
            hints.registerField(field);
        } else {
            hints.registerMethod((Method) member, ExecutableMode.INVOKE);
        }
    }

    private @Nullable AccessibleObject find(Class<?> owner) {
        return memberName.endsWith("()")
                ? ReflectionUtils.findMethod(owner, memberName.replace("()", ""))
                : ReflectionUtils.findField(owner, memberName);
    }

    Optional<AccessibleObject> in(Class<?> type) {
        return members.get(type);
    }

    List<String> owners() {
        return owners;
    }

    private Optional<Class<?>> ownerOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass)
                .filter(each -> owners.contains(each.getName()))
                .findFirst();
    }
}
