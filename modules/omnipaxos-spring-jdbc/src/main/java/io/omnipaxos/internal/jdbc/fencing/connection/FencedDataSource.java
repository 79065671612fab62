package io.omnipaxos.internal.jdbc.fencing.connection;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.connection.DataSourceProxies.Fenced;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.transaction.Bypass;
import io.omnipaxos.internal.jdbc.fencing.transaction.LoanManager;
import io.omnipaxos.internal.jdbc.fencing.transaction.ManagerListener;
import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import java.sql.Connection;
import java.util.Objects;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * The advice of a data source's proxy. Work with a grant gets a {@link FencedConnection}. Other threads, and the transactions that a
 * {@link ManagerListener} fences, get the pool's own connection. Of nested data sources, the outermost one acts. Thread-safe.
 */
final class FencedDataSource implements MethodInterceptor {

    private final SingletonSupplier<LoanManager> transactions;
    private final SingletonSupplier<ManagerListener> listener;

    private volatile @Nullable DataSource proxy;
    private volatile boolean lacksHikariPool;

    FencedDataSource(String name) {
        this.transactions = SingletonSupplier.of(() -> new LoanManager(proxy()));
        this.listener = SingletonSupplier.of(() -> Objects.requireNonNull(ManagerListener.of(name, transactions())));
    }

    /** Connects this advice to its proxy, and returns that. */
    DataSource serve(DataSource advised) {
        proxy = advised;
        lacksHikariPool = NonPublicMember.HIKARI_POOL.isIn(advised);
        copyHikariPool();
        return advised;
    }

    private DataSource proxy() {
        return Objects.requireNonNull(proxy);
    }

    LoanManager transactions() {
        return transactions.obtain();
    }

    /** Returns the listener of {@link #transactions}, which it adds with the first call. */
    ManagerListener listener() {
        return listener.obtain();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        return switch (call.getMethod().getName()) {
            case "getWrappedObject" -> call.getThis();
            case "isWrapperFor" -> call.getArguments()[0] == Fenced.class || Objects.equals(call.proceed(), true);
            case "getConnection" -> {
                boolean isFenced = needsFence();
                Object connection = isFenced ? Bypass.proceed(call::proceed) : call.proceed();
                copyHikariPool();
                yield isFenced && connection instanceof Connection own ? FencedObjects.of(own, this) : connection;
            }
            default -> call.proceed();
        };
    }

    /** Spring keeps a connection as long as a synchronization is active, so a grant may still come. */
    private boolean needsFence() {
        return Grant.mayBeBound()
                && (!Grant.current().isEmpty() || TransactionSynchronizationManager.isSynchronizationActive())
                && !Bypass.isActive()
                && ManagerListener.open().stream()
                        .noneMatch(transaction -> transaction.takesConnectionOf(this::sharesPoolWith));
    }

    /** Spring Boot's pool meters and many applications read this private field, which the first connection sets. */
    private void copyHikariPool() {
        Object pool = lacksHikariPool ? NonPublicMember.HIKARI_POOL.read(Pools.bare(proxy())) : null;
        if (pool != null) {
            NonPublicMember.HIKARI_POOL.write(proxy(), pool);
            lacksHikariPool = false;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    boolean sharesPoolWith(DataSource other) {
        return other == proxy || Pools.find(other) == Pools.find(proxy());
    }
}
