package io.omnipaxos.internal.spring.reflection;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.FixedValue;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.core.NativeDetector;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates proxies that can be cast to every public type of their target. Spring's {@code ProxyFactory} would log a warning for each
 * final method, and run it without the target's fields. Thread-safe.
 */
public final class StandIns {

    private static final Logger LOGGER = LoggerFactory.getLogger(StandIns.class);

    private static final SpringObjenesis INSTANCES = new SpringObjenesis();

    private static final ClassValue<Optional<Subclass>> SUBCLASSES = new ClassValue<>() {
        @Override
        protected Optional<Subclass> computeValue(Class<?> type) {
            try {
                return Optional.ofNullable(subclassFor(type));
            } catch (RuntimeException | LinkageError failure) {
                LOGGER.debug("Could not create a subclass of {}", type, failure);
                return Optional.empty();
            }
        }
    };

    private record Subclass(Class<?> type, List<Method> finalMethods) {}

    private StandIns() {}

    /**
     * Returns null if the target's class does not allow a proxy.
     *
     * @param type an interface for the proxy, all of whose methods reach the handler
     */
    public static @Nullable Object of(Object target, Class<?> type, InvocationHandler handler) {
        if (Proxy.isProxyClass(target.getClass())) {
            return ofInterfaces(target, type, handler);
        }
        Subclass subclass = NativeDetector.inNativeImage()
                ? null
                : SUBCLASSES.get(target.getClass()).orElse(null);
        if (subclass == null || subclass.finalMethods().stream().anyMatch(method -> isIn(type, method))) {
            return null;
        }
        Factory standIn = (Factory) INSTANCES.newInstance(subclass.type());
        if (!subclass.finalMethods().isEmpty()) {
            NonPublicMember.copyFields(subclass.type().getSuperclass(), target, standIn);
        }
        standIn.setCallbacks(new Callback[] {
            NoOp.INSTANCE, (org.springframework.cglib.proxy.InvocationHandler) handler::invoke, (FixedValue) () -> null
        });
        return standIn;
    }

    /** Returns a proxy without the target's class. In a native image, it has only the given interface. */
    public static Object ofInterfaces(Object target, Class<?> type, InvocationHandler handler) {
        ClassLoader loader = StandIns.class.getClassLoader();
        Set<Class<?>> types = new LinkedHashSet<>(Set.of(type));
        if (!NativeDetector.inNativeImage()) {
            types.addAll(publicInterfaces(target.getClass(), loader));
        }
        return Proxy.newProxyInstance(loader, ClassUtils.toClassArray(types), handler);
    }

    private static boolean isIn(Class<?> type, Method method) {
        return ReflectionUtils.findMethod(type, method.getName(), method.getParameterTypes()) != null;
    }

    private static @Nullable Subclass subclassFor(Class<?> type) {
        Class<?> base = type;
        while (!Modifier.isPublic(base.getModifiers())) {
            base = base.getSuperclass();
        }
        if (Modifier.isFinal(base.getModifiers())) {
            return null;
        }
        Enhancer enhancer = new Enhancer();
        enhancer.setSuperclass(base);
        enhancer.setInterfaces(ClassUtils.toClassArray(publicInterfaces(type, base.getClassLoader())));
        enhancer.setCallbackTypes(
                new Class<?>[] {NoOp.class, org.springframework.cglib.proxy.InvocationHandler.class, FixedValue.class});
        enhancer.setCallbackFilter(StandIns::callbackFor);
        List<Method> finalMethods = Stream.of(base.getMethods())
                .filter(method -> Modifier.isFinal(method.getModifiers()) && method.getDeclaringClass() != Object.class)
                .toList();
        return new Subclass(enhancer.createClass(), finalMethods);
    }

    /** An inherited finalizer must do nothing, because it could close what the proxy shares with its target. */
    private static int callbackFor(Method method) {
        if (method.getName().equals("finalize") && method.getDeclaringClass() != Object.class) {
            return 2;
        }
        return Modifier.isPublic(method.getModifiers()) ? 1 : 0;
    }

    private static Set<Class<?>> publicInterfaces(Class<?> type, @Nullable ClassLoader loader) {
        Set<Class<?>> types = new LinkedHashSet<>(ClassUtils.getAllInterfacesForClassAsSet(type, loader));
        types.removeIf(each -> !Modifier.isPublic(each.getModifiers()) || each == Factory.class);
        return types;
    }
}
