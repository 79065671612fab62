package io.omnipaxos.internal.spring.transaction;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.internal.spring.reflection.Proxies;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.function.SingletonSupplier;

/** Asks Spring which transactions a method always runs in, and with which manager. Needs {@code spring-tx}. Thread-safe. */
public final class DeclaredTransactions {

    private final ConfigurableListableBeanFactory beans;
    private final Supplier<TransactionAttributeSource> annotations;

    /**
     * One transaction around a method.
     *
     * @param advice null if it is not known
     */
    public record Declared(
            TransactionAttribute attribute, @Nullable TransactionAspectSupport advice) {}

    public DeclaredTransactions(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.annotations = SingletonSupplier.of(() -> beans.getBeanProvider(AnnotationTransactionAttributeSource.class)
                .getIfUnique(() -> {
                    AnnotationTransactionAttributeSource source = new AnnotationTransactionAttributeSource(false);
                    source.setEmbeddedValueResolver(new EmbeddedValueResolver(beans));
                    return source;
                }));
    }

    /**
     * Returns the transaction that an annotation declares, or null. Only this is a reason to refuse a method, because the patterns
     * of other advice also match methods that use no database.
     */
    public @Nullable TransactionAttribute annotated(Class<?> type, Method method) {
        return attribute(annotations.get(), type, method);
    }

    /** Returns the transactions of the singleton's advice, outermost first, or else the annotated one. Searches all singletons. */
    public List<Declared> all(Class<?> type, Method method) {
        List<Declared> advised = Proxies.adviceOf(beans, type, method, TransactionAspectSupport.class).stream()
                .flatMap(advice -> declared(advice.getTransactionAttributeSource(), advice, type, method))
                .toList();
        return advised.isEmpty()
                ? declared(annotations.get(), null, type, method).toList()
                : advised;
    }

    /** Returns the manager of a transaction, or the default one of the class. Returns null if Spring finds none, or several. */
    public @Nullable TransactionManager manager(Class<?> type, @Nullable Declared transaction) {
        var selection = new TransactionAspectSupport() {
            @Nullable
            TransactionManager select() {
                return determineTransactionManager(
                        transaction == null ? new DefaultTransactionAttribute() : transaction.attribute(), type);
            }
        };
        selection.setBeanFactory(beans);
        TransactionAspectSupport advice = transaction == null ? null : transaction.advice();
        if (advice != null) {
            selection.setTransactionManager(advice.getTransactionManager());
            selection.setTransactionManagerBeanName((String) NonPublicMember.TRANSACTION_MANAGER_NAME.read(advice));
        } else {
            beans.getBeanProvider(TransactionManagementConfigurer.class)
                    .ifUnique(each -> selection.setTransactionManager(each.annotationDrivenTransactionManager()));
        }
        try {
            return selection.select();
        } catch (NoSuchBeanDefinitionException reportedByTheCall) {
            return null;
        }
    }

    private static Stream<Declared> declared(
            @Nullable TransactionAttributeSource source,
            @Nullable TransactionAspectSupport advice,
            Class<?> type,
            Method method) {
        TransactionAttribute attribute = source == null ? null : attribute(source, type, method);
        return attribute == null ? Stream.empty() : Stream.of(new Declared(attribute, advice));
    }

    private static @Nullable TransactionAttribute attribute(
            TransactionAttributeSource source, Class<?> type, Method method) {
        TransactionAttribute attribute = source.getTransactionAttribute(method, type);
        return switch (attribute == null
                ? TransactionDefinition.PROPAGATION_NEVER
                : attribute.getPropagationBehavior()) {
            case TransactionDefinition.PROPAGATION_NEVER,
                    TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
                    TransactionDefinition.PROPAGATION_SUPPORTS -> null;
            default -> attribute;
        };
    }
}
