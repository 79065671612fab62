package io.omnipaxos.internal.spring.transaction;

import io.omnipaxos.internal.spring.reflection.Proxies;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Adds listeners to the application's transaction managers. */
public final class ManagerListeners {

    private ManagerListeners() {}

    /**
     * Returns a bean's listener of one type, and adds it if necessary. Returns null if the bean is no manager that accepts one.
     *
     * @param factory creates the listener for a manager, or returns null if the manager needs none
     */
    public static <T extends TransactionExecutionListener> @Nullable T ensure(
            Object bean, Class<T> type, Function<ConfigurableTransactionManager, @Nullable T> factory) {
        if (!(Proxies.targetOf(bean) instanceof ConfigurableTransactionManager manager)) {
            return null;
        }
        // The application may have set an immutable or shared collection.
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        for (TransactionExecutionListener present : listeners) {
            if (type.isInstance(present)) {
                return type.cast(present);
            }
        }
        T added = factory.apply(manager);
        if (added != null) {
            listeners.add(added);
            manager.setTransactionExecutionListeners(listeners);
        }
        return added;
    }

    /** Tells the listeners that have already seen a transaction that a later one refuses its beginning. Spring does not. */
    public static void reportRefusal(
            ConfigurableTransactionManager manager,
            TransactionExecutionListener refusing,
            TransactionExecution transaction,
            RuntimeException refusal) {
        manager.getTransactionExecutionListeners().stream()
                .takeWhile(listener -> !refusing.equals(listener))
                .forEach(listener -> listener.afterBegin(transaction, refusal));
    }
}
