package io.omnipaxos.internal.jdbc.locks;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.internal.FilterImpl;
import org.jspecify.annotations.Nullable;

/**
 * How an entity came into its Hibernate session. That decides whether a difference from its rows proves a change in the database. An entity
 * has none if the session has created it, or if there is nothing to note. Confined to the session's thread.
 */
final class EntityOrigin implements EntityEntryExtraState {

    /**
     * A collection that was loaded by the key of its owner. A query may have fetched only a part of any other.
     *
     * @param filters the parameters of each filter that was enabled
     * @param snapshot its elements at that time, or null if it is read-only
     */
    record Whole(
            Map<String, Map<String, ?>> filters, @Nullable Object snapshot) {}

    /** Whether Hibernate has created the entity's mutable values. Those of a new entity are the application's own. */
    boolean hasLoadedValues;

    /** Whether SQL may have computed the values. It ends when a lock has found the same ones in the row. */
    boolean mayBeComputed;

    /** The values that a lock has found in the row of a read-only entity, of which Hibernate keeps no copy. */
    @Nullable
    Object @Nullable [] storedValues;

    private final IdentityHashMap<PersistentCollection<?>, Whole> wholes = new IdentityHashMap<>(1);
    private @Nullable EntityEntryExtraState next;

    static @Nullable EntityOrigin find(EntityEntry entry) {
        return entry.getExtraState(EntityOrigin.class);
    }

    static EntityOrigin of(EntityEntry entry) {
        EntityOrigin origin = find(entry);
        if (origin == null) {
            origin = new EntityOrigin();
            entry.addExtraState(origin);
        }
        return origin;
    }

    static void noteWhole(PersistentCollection<?> collection, SessionImplementor session) {
        EntityEntry owner = session.getPersistenceContext().getEntry(collection.getOwner());
        if (owner != null && collection.wasInitialized()) {
            of(owner).note(collection, filtersOf(session));
        }
    }

    /** Returns the parameters of each enabled filter. */
    static Map<String, Map<String, ?>> filtersOf(SessionImplementor session) {
        if (!session.getLoadQueryInfluencers().hasEnabledFilters()) {
            return Map.of();
        }
        Map<String, Map<String, ?>> filters = new HashMap<>();
        for (String name : session.getLoadQueryInfluencers().getEnabledFilterNames()) {
            filters.put(name, new HashMap<>(((FilterImpl) session.getEnabledFilter(name)).getParameters()));
        }
        return Map.copyOf(filters);
    }

    void note(PersistentCollection<?> collection, Map<String, Map<String, ?>> filters) {
        wholes.put(collection, new Whole(filters, collection.getStoredSnapshot()));
    }

    @Nullable
    Whole whole(PersistentCollection<?> collection) {
        return wholes.get(collection);
    }

    @Override
    public void addExtraState(EntityEntryExtraState state) {
        if (next == null) {
            next = state;
        } else {
            next.addExtraState(state);
        }
    }

    @Override
    public <T extends EntityEntryExtraState> @Nullable T getExtraState(Class<T> type) {
        return next == null || type.isInstance(next) ? type.cast(next) : next.getExtraState(type);
    }
}
