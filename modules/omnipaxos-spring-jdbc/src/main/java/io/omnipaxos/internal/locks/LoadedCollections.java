package io.omnipaxos.internal.locks;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.omnipaxos.internal.reflection.NonPublicMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.collection.spi.PersistentIdentifierBag;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.CollectionUtils;

/** Updates the initialized collections of a Hibernate session, once {@link LoadedEntities} has read their owners in a fresh one. */
@SuppressWarnings("removal") // Only the types of a persister can compare and copy elements as a flush does.
final class LoadedCollections {

    private final SessionImplementor session;
    private final SessionImplementor fresh;
    private final LoadedValues values;
    private final Set<Object> replaced = Collections.newSetFromMap(new IdentityHashMap<>());

    LoadedCollections(SessionImplementor session, SessionImplementor fresh, LoadedValues values) {
        this.session = session;
        this.fresh = fresh;
        this.values = values;
    }

    /** The application has assigned another collection in place of this one. */
    void noteReplaced(Object collection) {
        replaced.add(collection);
    }

    void update() {
        session.getPersistenceContext().forEachCollectionEntry(this::update, true);
    }

    private void update(PersistentCollection<?> ours, CollectionEntry entry) {
        CollectionPersister persister = entry.getLoadedPersister();
        if (persister == null || entry.getLoadedKey() == null || !ours.wasInitialized()) {
            return;
        }
        PersistentCollection<?> theirs =
                fresh.getPersistenceContext().getCollection(new CollectionKey(persister, entry.getLoadedKey()));
        if (theirs == null) {
            // The session has removed the owner, or not yet inserted it.
            return;
        }
        theirs.forceInitialization();
        Object loaded = contents(
                persister, ours.getStoredSnapshot() != null ? ours.getStoredSnapshot() : ours.getSnapshot(persister));
        if (loaded.equals(contents(persister, theirs.getSnapshot(persister)))) {
            return;
        }
        values.requireUpdatable(
                persister.getRole(),
                !replaced.contains(ours) && loaded.equals(contents(persister, ours.getSnapshot(persister))),
                !persister.isArray() && !(ours instanceof PersistentIdentifierBag));
        Object stored = theirs instanceof Map<?, ?> map ? new LinkedHashMap<>(map) : elements(theirs);
        // The caller may be iterating over the wrapped collection, which therefore must not change.
        Object former = NonPublicMember.copyFields(theirs, ours, ours::isWrapper);
        if (former == null) {
            throw values.refusal(persister.getRole(), "cannot be updated in place");
        }
        persister.getCollectionType().replaceElements(stored, ours, ours.getOwner(), new IdentityHashMap<>(), session);
        entry.postInitialize(ours, session);
        ours.clearDirty();
        session.addEventListeners(new FormerCollection(values, persister.getRole(), former, elements(former)));
    }

    private static List<?> elements(Object collection) {
        return collection instanceof Map<?, ?> map
                ? Stream.concat(map.keySet().stream(), map.values().stream()).toList()
                : new ArrayList<>((Collection<?>) collection);
    }

    /** Returns a snapshot in a form that is equal across sessions. */
    private Object contents(CollectionPersister persister, Object snapshot) {
        Type type = persister.getCollectionType().getElementType(session.getFactory());
        if (snapshot instanceof Map<?, ?> map && persister.hasIndex()) {
            Map<Element, Element> entries = new LinkedHashMap<>();
            map.forEach((index, each) ->
                    entries.put(new Element(values, persister.getIndexType(), index), new Element(values, type, each)));
            return entries;
        }
        Collection<?> all = snapshot instanceof Map<?, ?> map
                ? map.values()
                : snapshot instanceof Collection<?> list ? list : CollectionUtils.arrayToList(snapshot);
        Stream<Element> elements = all.stream().map(each -> new Element(values, type, each));
        return persister.hasIndex() ? elements.toList() : elements.collect(groupingBy(each -> each, counting()));
    }

    private record Element(
            LoadedValues values, Type type, @Nullable Object value) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Element that && values.isSame(type, value, that.value);
        }

        @Override
        public int hashCode() {
            return value == null || !LoadedValues.isCopyable(type)
                    ? 0
                    : type.getHashCode(value, values.session().getFactory());
        }
    }

    /** Fails the flush after a change through an older iterator or view, which would be lost. */
    @SuppressWarnings("serial")
    private record FormerCollection(LoadedValues values, String role, Object collection, List<?> before)
            implements SessionEventListener {

        @Override
        public void flushStart() {
            values.requireUpdatable(role, before.equals(elements(collection)), true);
        }
    }
}
