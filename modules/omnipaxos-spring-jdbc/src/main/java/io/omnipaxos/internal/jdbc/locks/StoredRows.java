package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.jdbc.Pools;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.CacheMode;
import org.hibernate.Filter;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.StatelessSession;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.event.spi.PreLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Reads what the database now has for the entities of a Hibernate session. Its own sessions are stateless, and so run no callbacks. */
final class StoredRows implements AutoCloseable {

    private static final int BATCH = 256;

    private final SessionImplementor session;
    private final Connection connection;
    private final Map<String, Map<String, ?>> currentFilters;

    /** One for each combination of filters. */
    private final Map<Map<String, Map<String, ?>>, StatelessSession> readers = new HashMap<>();

    private boolean hasBegun;

    StoredRows(SessionImplementor session, Connection connection) {
        this.session = session;
        this.connection = connection;
        this.currentFilters = EntityOrigin.filtersOf(session);
    }

    /** Begins a transaction if one of the types has a large object, which PostgreSQL reads only in one. */
    void beginFor(Collection<EntityPersister> types) throws SQLException {
        AtomicBoolean hasLob = new AtomicBoolean();
        types.forEach(type -> type.forEachSelectable((_, column) -> hasLob.compareAndSet(false, column.isLob())));
        if (hasLob.get() && connection.getAutoCommit()) {
            hasBegun = true;
            connection.setAutoCommit(false);
        }
    }

    /** Reads the rows of entities of one type. */
    void read(EntityPersister type, List<Object> ids) {
        StatelessSession reader = reader(currentFilters);
        Class<?> mapped = type.getMappedClass();
        if (mapped.getName().equals(type.getEntityName())) {
            reader.getMultiple(mapped, ids, LockMode.NONE);
        } else {
            // One class can be mapped to several tables.
            ids.forEach(id -> reader.get(type.getEntityName(), id));
        }
    }

    /**
     * Returns the values of a row that has been {@linkplain #read read}, or null if there is none.
     *
     * @param loaded the session's values, which show the lazy ones that are needed
     */
    @Nullable
    Object @Nullable [] values(EntityEntry entry, @Nullable Object[] loaded) {
        StatelessSession reader = reader(currentFilters);
        Object row = contextOf(reader).getEntity(entry.getEntityKey());
        if (row == null || !Hibernate.isInitialized(row)) {
            return null;
        }
        EntityPersister type = entry.getPersister();
        Object[] values = type.getValues(row);
        for (int index = 0; index < values.length; index++) {
            if (isUnfetched(values[index]) && !isUnfetched(loaded[index])) {
                values[index] = ((LazyPropertyInitializer) type)
                        .initializeLazyProperty(
                                type.getPropertyNames()[index], row, (SharedSessionContractImplementor) reader);
            }
        }
        // Interceptors and listeners that decode values have also changed the session's copy.
        session.getFactory()
                .getEventListenerRegistry()
                .getEventListenerGroup(EventType.PRE_LOAD)
                .fireEventOnEachListener(
                        new PreLoadEvent(session.asEventSource())
                                .setEntity(row)
                                .setId(entry.getId())
                                .setPersister(type)
                                .setState(values),
                        PreLoadEventListener::onPreLoad);
        return values;
    }

    @SuppressWarnings("ReferenceEquality")
    static boolean isUnfetched(@Nullable Object value) {
        return value == LazyPropertyInitializer.UNFETCHED_PROPERTY;
    }

    /** Returns a collection of an entity that has been {@linkplain #read read}, or null if that has none. */
    @Nullable
    PersistentCollection<?> collection(EntityEntry owner, CollectionKey key, Map<String, Map<String, ?>> filters) {
        StatelessSession reader = reader(filters);
        if (contextOf(reader).getCollection(key) == null) {
            reader.get(owner.getPersister().getEntityName(), owner.getId());
        }
        PersistentCollection<?> stored = contextOf(reader).getCollection(key);
        if (stored != null) {
            stored.forceInitialization();
        }
        return stored;
    }

    Map<String, Map<String, ?>> currentFilters() {
        return currentFilters;
    }

    private StatelessSession reader(Map<String, Map<String, ?>> filters) {
        StatelessSession reader = readers.get(filters);
        if (reader == null) {
            reader = (StatelessSession) session.getFactory()
                    .withStatelessOptions()
                    .connection(connection)
                    .tenantIdentifier(session.getTenantIdentifierValue())
                    .initialCacheMode(CacheMode.IGNORE)
                    .noInterceptor()
                    .open();
            readers.put(filters, reader);
            // A stateless session forgets its entities when a load ends, and this one never does.
            contextOf(reader).beforeLoad();
            ((SharedSessionContractImplementor) reader)
                    .getLoadQueryInfluencers()
                    .setBatchSize(BATCH);
            session.getFactory().getDefinedFilterNames().forEach(reader::disableFilter);
            for (var filter : filters.entrySet()) {
                setParameters(reader.enableFilter(filter.getKey()), filter.getValue());
            }
        }
        return reader;
    }

    private static void setParameters(Filter filter, Map<String, ?> parameters) {
        parameters.forEach((name, value) -> {
            if (value instanceof Collection<?> list) {
                filter.setParameterList(name, list);
            } else {
                filter.setParameter(name, value);
            }
        });
    }

    private static PersistenceContext contextOf(StatelessSession reader) {
        return ((SharedSessionContractImplementor) reader).getPersistenceContext();
    }

    @Override
    public void close() {
        try {
            readers.values().forEach(StatelessSession::close);
        } finally {
            if (hasBegun) {
                Pools.restoreAutoCommit(connection, true);
            }
        }
    }
}
