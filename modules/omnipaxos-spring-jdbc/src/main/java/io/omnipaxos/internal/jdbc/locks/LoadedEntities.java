package io.omnipaxos.internal.jdbc.locks;

import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.jpa.event.spi.CallbackType;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Reads again what a Hibernate session has loaded before a lock. It replaces what the database has provably changed, keeps what has changed
 * only in the session, and refuses anything else, before it has changed an entity. A refresh would drop the session's changes, and replace
 * collections to which the caller has references. Loaded only with Hibernate.
 */
final class LoadedEntities {

    /** Hibernate's own, and the {@link LoadListener}. */
    private static final int STANDARD_LISTENERS = 2;

    private final SessionImplementor session;
    private final StoredRows rows;
    private final LoadedValues values;
    private final LoadedCollections collections;
    private final EventListenerGroup<PostLoadEventListener> listeners;
    private final List<Runnable> updates = new ArrayList<>();
    private final List<Loaded> changed = new ArrayList<>();

    /**
     * An entity of the session.
     *
     * @param before the values that the session has last read or written, or the current ones if that is not known
     */
    private record Loaded(
            Object entity,
            EntityEntry entry,
            @Nullable Object[] current,
            @Nullable Object[] before) {

        static Loaded of(Object entity, EntityEntry entry) {
            Object[] current = entry.getPersister().getValues(entity);
            EntityOrigin origin = EntityOrigin.find(entry);
            Object[] before =
                    entry.getLoadedState() != null || origin == null ? entry.getLoadedState() : origin.storedValues;
            return new Loaded(entity, entry, current, before == null ? current : before);
        }

        EntityPersister type() {
            return entry.getPersister();
        }

        /** Returns why a difference from the row may have another cause than a change in the database, or null if it cannot. */
        @SuppressWarnings("ReferenceEquality")
        @Nullable
        String doubt() {
            EntityOrigin origin = EntityOrigin.find(entry);
            return before == current
                    ? "its entity is read-only, so the caller may have changed it"
                    : origin != null && origin.mayBeComputed
                            ? "it comes from a native query or a stream, which may have computed it"
                            : null;
        }

        /** The old version still fails an update, as the application expects. An {@code @IdClass} appears as a property. */
        IntStream compared() {
            int version = type().isVersioned()
                    ? type().getVersionMapping().getVersionAttribute().getStateArrayPosition()
                    : -1;
            return IntStream.range(0, current.length)
                    .filter(index -> index != version
                            && !StoredRows.isUnfetched(before[index])
                            && !(typeOf(index) instanceof ComponentType parts && parts.isEmbedded()));
        }

        @SuppressWarnings("ReferenceEquality")
        boolean hasReplaced(Object collection) {
            return compared().anyMatch(index -> before[index] == collection && current[index] != collection);
        }

        Type typeOf(int index) {
            return type().getPropertyTypes()[index];
        }

        String nameOf(int index) {
            return type().getEntityName() + "." + type().getPropertyNames()[index];
        }
    }

    private LoadedEntities(SessionImplementor session, StoredRows rows, String key) {
        this.session = session;
        this.rows = rows;
        this.values = new LoadedValues(session, key);
        this.collections = new LoadedCollections(session, rows, values);
        this.listeners = session.getFactory().getEventListenerRegistry().getEventListenerGroup(EventType.POST_LOAD);
    }

    static void update(Object context, String key) {
        LoadListener.requireOrigins();
        SessionImplementor session = (SessionImplementor) context;
        Map<EntityPersister, List<Loaded>> entities = Arrays.stream(
                        session.getPersistenceContext().reentrantSafeEntityEntries())
                .filter(each -> each.getValue().isExistsInDatabase()
                        && !each.getValue().getStatus().isDeletedOrGone()
                        && Hibernate.isInitialized(each.getKey()))
                .map(each -> Loaded.of(each.getKey(), each.getValue()))
                .collect(groupingBy(Loaded::type, LinkedHashMap::new, Collectors.toList()));
        LoadedEntities done = session.doReturningWork(connection -> {
            // A pool without auto-commit begins transactions that Spring does not know.
            if (!TransactionSynchronizationManager.isActualTransactionActive() && Snapshots.mayExist(connection)) {
                throw Snapshots.refusal(key);
            }
            try (StoredRows rows = new StoredRows(session, connection)) {
                rows.beginFor(entities.keySet());
                return new LoadedEntities(session, rows, key).update(entities);
            }
        });
        done.changed.forEach(done::callPostLoad);
        if (!done.updates.isEmpty()) {
            done.collections.rehash();
        }
    }

    private LoadedEntities update(Map<EntityPersister, List<Loaded>> entities) {
        entities.forEach(this::read);
        entities.values().forEach(ofType -> ofType.forEach(this::compare));
        updates.forEach(Runnable::run);
        return this;
    }

    private void read(EntityPersister type, List<Loaded> entities) {
        try {
            rows.read(type, entities.stream().map(each -> each.entry().getId()).toList());
        } catch (SQLGrammarException noTable) {
            throw values.refusal(
                    type.getEntityName(),
                    "cannot be read by its id. If it is only the result of a query, detach it, or use a projection",
                    noTable);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void compare(Loaded loaded) {
        Object[] stored = rows.values(loaded.entry(), loaded.before());
        if (stored == null) {
            throw values.refusal(
                    loaded.type().getEntityName(),
                    "its row is gone or hidden. If your own statement has done that, detach the entity, as"
                            + " @Modifying(clearAutomatically = true) does");
        }
        List<Runnable> changes =
                new ArrayList<>(collections.compare(loaded.entity(), loaded.entry(), loaded::hasReplaced));
        loaded.compared().forEach(index -> {
            if (LoadedValues.isLocator(stored[index]) && loaded.before()[index] == loaded.current()[index]) {
                // It cannot be compared without reading it, and the new one is as good as the old.
                updates.add(() -> set(loaded, index, stored[index]));
            } else if (!values.isSame(loaded.typeOf(index), loaded.before()[index], stored[index])) {
                changes.add(replacement(loaded, index, stored[index]));
            }
        });
        if (loaded.doubt() != null) {
            trust(loaded);
        }
        if (!changes.isEmpty() && hasCallbacks(loaded)) {
            // They would process a value of the caller or of their own as if it were stored.
            loaded.compared()
                    .filter(index -> !isUnchangedHere(loaded, index))
                    .findFirst()
                    .ifPresent(index -> {
                        throw values.refusal(
                                loaded.nameOf(index),
                                "has changed here, so @PostLoad cannot be called for the entity's changes in the database");
                    });
            changed.add(loaded);
        }
        updates.addAll(changes);
    }

    private Runnable replacement(Loaded loaded, int index, @Nullable Object stored) {
        String name = loaded.nameOf(index);
        Type type = loaded.typeOf(index);
        Object former = loaded.current()[index];
        if (loaded.doubt() != null) {
            throw values.refusal(name, "differs from the database, but " + loaded.doubt());
        }
        values.requireUpdatable(name, isUnchangedHere(loaded, index), !LoadedValues.hasCollection(type));
        EntityOrigin origin = EntityOrigin.find(loaded.entry());
        if (origin != null && origin.hasLoadedValues && LoadedValues.isMutable(type, former)) {
            // A caller that has kept the object would compute with old data, and one that has shared it must not see it
            // change.
            throw values.refusal(
                    name,
                    "has changed in the database, but is a mutable object, which the caller may still use. A record is replaced");
        }
        return () -> {
            // Without a target, because the former object may be shared.
            set(loaded, index, type.replace(stored, null, session, loaded.entity(), new IdentityHashMap<>()));
            values.retire(name, type, Stream.ofNullable(former));
        };
    }

    private boolean isUnchangedHere(Loaded loaded, int index) {
        return values.isSame(loaded.typeOf(index), loaded.before()[index], loaded.current()[index]);
    }

    private void set(Loaded loaded, int index, @Nullable Object value) {
        loaded.type().setValue(loaded.entity(), index, value);
        loaded.before()[index] = loaded.typeOf(index).deepCopy(value, session.getFactory());
    }

    /** The entity equals its row, so any later difference is a change. */
    private void trust(Loaded loaded) {
        EntityOrigin origin = EntityOrigin.of(loaded.entry());
        origin.mayBeComputed = false;
        if (loaded.entry().getLoadedState() == null) {
            Object[] copy = loaded.current().clone();
            loaded.compared()
                    .forEach(index -> copy[index] = loaded.typeOf(index).deepCopy(copy[index], session.getFactory()));
            origin.storedValues = copy;
        }
    }

    private boolean hasCallbacks(Loaded loaded) {
        return listeners.count() > STANDARD_LISTENERS
                || session.getFactory()
                        .getEventEngine()
                        .getCallbackRegistry()
                        .hasRegisteredCallbacks(loaded.entity().getClass(), CallbackType.POST_LOAD);
    }

    private void callPostLoad(Loaded loaded) {
        listeners.fireEventOnEachListener(
                new PostLoadEvent(loaded.entry().getId(), loaded.type(), loaded.entity(), session.asEventSource()),
                (listener, event) -> {
                    if (!(listener instanceof LoadListener)) {
                        listener.onPostLoad(event);
                    }
                });
    }
}
