package io.omnipaxos.internal.jdbc.locks;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.collection.spi.PersistentIdentifierBag;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.CollectionUtils;

/** Compares the initialized collections of a Hibernate session with the database, once {@link LoadedEntities} has read their owners. */
@SuppressWarnings("removal") // Only the types of a persister can compare and copy elements as a flush does.
final class LoadedCollections {

    private final SessionImplementor session;
    private final StoredRows rows;
    private final LoadedValues values;
    private final IdentityHashMap<Object, List<Loaded>> byOwner = new IdentityHashMap<>();

    private record Loaded(
            PersistentCollection<?> ours, CollectionEntry entry, CollectionKey key, CollectionPersister type) {}

    LoadedCollections(SessionImplementor session, StoredRows rows, LoadedValues values) {
        this.session = session;
        this.rows = rows;
        this.values = values;
        session.getPersistenceContext()
                .forEachCollectionEntry(
                        (ours, entry) -> {
                            CollectionPersister type = entry.getLoadedPersister();
                            Object key = entry.getLoadedKey();
                            if (ours.wasInitialized() && type != null && key != null) {
                                byOwner.computeIfAbsent(ours.getOwner(), _ -> new ArrayList<>())
                                        .add(new Loaded(ours, entry, new CollectionKey(type, key), type));
                            }
                        },
                        false);
    }

    /**
     * Returns the updates of an entity's collections.
     *
     * @param isReplaced whether the application has assigned another collection in place of one
     */
    List<Runnable> compare(Object owner, EntityEntry entry, Predicate<Object> isReplaced) {
        return byOwner.getOrDefault(owner, List.of()).stream()
                .flatMap(loaded -> Stream.ofNullable(compare(loaded, entry, isReplaced.test(loaded.ours()))))
                .toList();
    }

    private @Nullable Runnable compare(Loaded loaded, EntityEntry owner, boolean isReplaced) {
        PersistentCollection<?> ours = loaded.ours();
        CollectionPersister type = loaded.type();
        EntityOrigin origin = EntityOrigin.find(owner);
        EntityOrigin.Whole whole = origin == null ? null : origin.whole(ours);
        var filters = whole == null ? rows.currentFilters() : whole.filters();
        PersistentCollection<?> theirs = rows.collection(owner, loaded.key(), filters);
        if (theirs == null) {
            return null;
        }
        Object snapshot = ours.getStoredSnapshot() != null ? ours.getStoredSnapshot() : ours.getSnapshot(type);
        Object before = contents(type, withoutUnsaved(loaded, snapshot));
        Object stored = theirs.getSnapshot(type);
        if (before.equals(contents(type, stored)) && !hasNewOrder(loaded, whole, stored)) {
            return null;
        }
        // The caller can leave elements out of an inverse collection without changing the database.
        boolean isWhole = whole != null
                ? !type.isInverse() || !hasDropped(type, whole.snapshot(), snapshot, stored)
                : origin == null || (ours.isDirectlyAccessible() && !type.isInverse());
        if (!isWhole) {
            throw values.refusal(
                    type.getRole(),
                    "has other elements in the database, but may have been loaded only in part: by a query, in a batch, or as"
                            + " part of an embedded value, or the caller has reduced it. Select the elements with a query"
                            + " of their own");
        }
        values.requireUpdatable(
                type.getRole(),
                !isReplaced && !ours.isDirty() && before.equals(contents(type, ours.getSnapshot(type))),
                !type.isArray() && !(ours instanceof PersistentIdentifierBag));
        return () -> {
            update(loaded, theirs);
            if (origin != null) {
                origin.note(ours, filters);
            }
        };
    }

    /** The order of an {@code @OrderBy} list is that of the database only until the session changes the list. */
    @SuppressWarnings("ReferenceEquality")
    private boolean hasNewOrder(Loaded loaded, EntityOrigin.@Nullable Whole whole, Object stored) {
        CollectionPersister type = loaded.type();
        return (type.hasOrdering() || type.hasManyToManyOrdering())
                && whole != null
                && !loaded.ours().isDirty()
                && whole.snapshot() instanceof List<?> before
                && before == loaded.ours().getStoredSnapshot()
                && !elementsOf(type, before)
                        .toList()
                        .equals(elementsOf(type, stored).toList());
    }

    /** Follows the updates, which may have changed the hash codes of entities. */
    void rehash() {
        byOwner.values().stream().flatMap(List::stream).map(Loaded::ours).forEach(ours -> {
            boolean wasDirty = ours.isDirty();
            rehash(ours);
            rehash(ours.getStoredSnapshot());
            if (!wasDirty) {
                ours.clearDirty();
            }
        });
    }

    @SuppressWarnings("unchecked")
    private static void rehash(@Nullable Object collection) {
        if (collection instanceof Set<?> set && !set.containsAll(new ArrayList<>(set))) {
            List<Object> elements = new ArrayList<>(set);
            set.clear();
            ((Set<Object>) set).addAll(elements);
        } else if (collection instanceof Map<?, ?> map && !map.keySet().containsAll(new ArrayList<>(map.keySet()))) {
            Map<Object, Object> entries = new LinkedHashMap<>(map);
            map.clear();
            ((Map<Object, Object>) map).putAll(entries);
        }
    }

    /** Entities that were added to an inverse bag before it was loaded are part of its snapshot. */
    private Object withoutUnsaved(Loaded loaded, Object snapshot) {
        return loaded.type().isInverse() && loaded.ours().isDirty() && snapshot instanceof List<?> elements
                ? elements.stream().filter(this::isSaved).toList()
                : snapshot;
    }

    private boolean isSaved(@Nullable Object entity) {
        if (entity == null || entity instanceof HibernateProxy) {
            return true;
        }
        EntityEntry entry = session.getPersistenceContext().getEntry(entity);
        return entry != null && entry.isExistsInDatabase();
    }

    /** Whether the database still has an element that the session has removed since it loaded the collection. */
    private boolean hasDropped(CollectionPersister type, @Nullable Object loaded, Object kept, Object stored) {
        Set<Element> dropped =
                elementsOf(type, loaded == null ? kept : loaded).collect(Collectors.toCollection(HashSet::new));
        elementsOf(type, kept).forEach(dropped::remove);
        return elementsOf(type, stored).anyMatch(dropped::contains);
    }

    private void update(Loaded loaded, PersistentCollection<?> theirs) {
        PersistentCollection<?> ours = loaded.ours();
        String role = loaded.type().getRole();
        Object stored = theirs instanceof Map<?, ?> map ? new LinkedHashMap<>(map) : members(theirs);
        // The caller may be iterating over the wrapped collection, which therefore must not change.
        Object former = NonPublicMember.copyFields(theirs, ours, ours::isWrapper);
        if (former == null) {
            throw values.refusal(role, "cannot be updated in place");
        }
        loaded.type()
                .getCollectionType()
                .replaceElements(stored, ours, ours.getOwner(), new IdentityHashMap<>(), session);
        loaded.entry().postInitialize(ours, session);
        ours.clearDirty();
        List<?> members = members(former);
        values.retire(role, () -> members.equals(members(former)));
        values.retire(
                role,
                loaded.type().getElementType(),
                elementsOf(loaded.type(), former).map(Element::value));
    }

    private static List<?> members(Object collection) {
        return collection instanceof Map<?, ?> map
                ? Stream.concat(map.keySet().stream(), map.values().stream()).toList()
                : new ArrayList<>((Collection<?>) collection);
    }

    /** Returns a snapshot in a form that is equal across sessions. */
    private Object contents(CollectionPersister type, Object snapshot) {
        if (snapshot instanceof Map<?, ?> map && type.hasIndex()) {
            Map<Element, Element> entries = new HashMap<>();
            map.forEach((index, each) -> entries.put(
                    new Element(values, type.getIndexType(), index), new Element(values, type.getElementType(), each)));
            return entries;
        }
        Stream<Element> elements = elementsOf(type, snapshot);
        return type.hasIndex() ? elements.toList() : elements.collect(groupingBy(each -> each, counting()));
    }

    private Stream<Element> elementsOf(CollectionPersister type, Object collection) {
        Collection<?> all = switch (collection) {
            case Map<?, ?> map -> map.values();
            case Collection<?> elements -> elements;
            default -> CollectionUtils.arrayToList(collection);
        };
        return all.stream().map(each -> new Element(values, type.getElementType(), each));
    }

    private record Element(
            LoadedValues values, Type type, @Nullable Object value) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Element that && values.isSame(type, value, that.value);
        }

        @Override
        public int hashCode() {
            return values.hash(type, value);
        }
    }
}
