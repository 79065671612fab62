package io.omnipaxos.internal.locks;

import static java.util.stream.Collectors.groupingBy;

import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.CacheMode;
import org.hibernate.Filter;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.internal.FilterImpl;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Reads again what a Hibernate session has loaded before a lock. What has changed only in the database is copied in place, what has
 * changed only in the session stays, and anything else is refused. A refresh would drop the session's changes, and replace collections
 * to which the caller has references. Loaded only with Hibernate.
 */
final class LoadedEntities {

    private static final int BATCH = 256;

    /** A lock for each entity takes quadratic time, so a larger session gets only a few locks. */
    private static final int MANY_ENTITIES = 2000;

    private static final int LOCKS_WITH_MANY = 10;
    private static final String LOCKS_TAKEN = LoadedEntities.class.getName();

    private final SessionImplementor session;
    private final SessionImplementor fresh;
    private final LoadedValues values;
    private final LoadedCollections collections;

    private LoadedEntities(SessionImplementor session, SessionImplementor fresh, String key) {
        this.session = session;
        this.fresh = fresh;
        this.values = new LoadedValues(session, key);
        this.collections = new LoadedCollections(session, fresh, values);
    }

    static void update(Object context, String key) {
        Session session = (Session) context;
        limit(session, key);
        session.doWork(connection -> {
            // A pool without auto-commit begins transactions that Spring does not know.
            if (!TransactionSynchronizationManager.isActualTransactionActive() && Snapshots.mayExist(connection)) {
                throw Snapshots.refusal(key);
            }
            // Not sessionWithOptions, whose sessions stay in memory as long as their parent.
            try (Session fresh = session.getSessionFactory()
                    .withOptions()
                    .connection(connection)
                    .tenantIdentifier(session.getTenantIdentifierValue())
                    .autoJoinTransactions(false)
                    .flushMode(FlushMode.MANUAL)
                    .openSession()) {
                fresh.setCacheMode(CacheMode.IGNORE);
                fresh.setFetchBatchSize(BATCH);
                session.getSessionFactory().getDefinedFilterNames().forEach(name -> copyFilter(name, session, fresh));
                new LoadedEntities((SessionImplementor) session, (SessionImplementor) fresh, key).update();
            }
        });
    }

    private static void limit(Session session, String key) {
        int entities = session.getStatistics().getEntityCount();
        if (entities > MANY_ENTITIES) {
            int taken = (Integer) session.getProperties().getOrDefault(LOCKS_TAKEN, 0);
            if (taken >= LOCKS_WITH_MANY) {
                throw new IllegalStateException("Lock '" + key + "' is refused: each lock reads all " + entities
                        + " entities of the persistence context again, and one with more than " + MANY_ENTITIES
                        + " gets only " + LOCKS_WITH_MANY + " locks. Select only the ids, load each entity under its"
                        + " lock, and call EntityManager.clear() after its changes are flushed");
            }
            session.setProperty(LOCKS_TAKEN, taken + 1);
        }
    }

    private static void copyFilter(String name, Session session, Session fresh) {
        Filter enabled = session.getEnabledFilter(name);
        if (enabled == null) {
            fresh.disableFilter(name);
            return;
        }
        Filter copy = fresh.enableFilter(name);
        ((FilterImpl) enabled).getParameters().forEach((parameter, value) -> {
            if (value instanceof Collection<?> list) {
                copy.setParameterList(parameter, list);
            } else {
                copy.setParameter(parameter, value);
            }
        });
    }

    private void update() {
        Arrays.stream(session.getPersistenceContext().reentrantSafeEntityEntries())
                .filter(each -> each.getValue().isExistsInDatabase()
                        && !each.getValue().getStatus().isDeletedOrGone()
                        && Hibernate.isInitialized(each.getKey()))
                .collect(groupingBy(each -> each.getValue().getPersister()))
                .forEach(this::update);
        collections.update();
    }

    @SuppressWarnings("removal") // findMultiple takes no entity name, and one class can be mapped to several tables.
    private void update(EntityPersister type, List<Map.Entry<Object, EntityEntry>> entities) {
        List<?> rows = fresh.byMultipleIds(type.getEntityName())
                .withBatchSize(BATCH)
                .multiLoad(
                        entities.stream().map(each -> each.getValue().getId()).toList());
        for (int index = 0; index < entities.size(); index++) {
            update(entities.get(index).getKey(), entities.get(index).getValue(), Hibernate.unproxy(rows.get(index)));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void update(Object entity, EntityEntry entry, @Nullable Object row) {
        EntityPersister persister = entry.getPersister();
        if (row == null) {
            throw values.refusal(
                    persister.getEntityName(),
                    "its row is gone. If your own statement has deleted it, detach the entity, as"
                            + " @Modifying(clearAutomatically = true) does");
        }
        Object[] ours = persister.getValues(entity);
        Object[] theirs = persister.getValues(row);
        Object[] loaded = Objects.requireNonNullElse(entry.getLoadedState(), ours);
        // The old version still fails an update, as the application expects.
        int version = persister.isVersioned()
                ? persister.getVersionMapping().getVersionAttribute().getStateArrayPosition()
                : -1;
        for (int index = 0; index < ours.length; index++) {
            Type type = persister.getPropertyTypes()[index];
            if (type.isCollectionType() && loaded[index] != ours[index]) {
                collections.noteReplaced(loaded[index]);
            }
            if (index == version || loaded[index] == LazyPropertyInitializer.UNFETCHED_PROPERTY) {
                continue;
            }
            String name = persister.getPropertyNames()[index];
            Object stored = theirs[index] == LazyPropertyInitializer.UNFETCHED_PROPERTY
                    ? fetch(row, persister, index)
                    : theirs[index];
            if (!values.isSame(type, loaded[index], stored)) {
                values.requireUpdatable(
                        persister.getEntityName() + "." + name,
                        values.isSame(type, loaded[index], ours[index]),
                        ours[index] == null || LoadedValues.isCopyable(type));
                Object value = type.replace(stored, ours[index], session, entity, new IdentityHashMap<>());
                persister.setValue(entity, index, value);
                loaded[index] = type.deepCopy(value, session.getFactory());
            }
        }
    }

    private @Nullable Object fetch(Object row, EntityPersister persister, int index) {
        return ((LazyPropertyInitializer) persister)
                .initializeLazyProperty(persister.getPropertyNames()[index], row, fresh);
    }
}
