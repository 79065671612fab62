package io.omnipaxos.internal.jdbc.locks;

import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.sqm.internal.SqmJdbcExecutionContextAdapter;
import org.jspecify.annotations.Nullable;

/** Notes the {@link EntityOrigin} of what Hibernate loads, and changes nothing else. Hibernate finds it as a service. Thread-safe. */
public final class LoadListener implements Integrator, PostLoadEventListener, InitializeCollectionEventListener {

    /** The package of the loaders that select by a key. */
    private static final String LOADERS = "org.hibernate.loader.";

    /** An incompatible version of Hibernate must fail only the locks, and not the application's queries. */
    private static volatile @Nullable String failure;

    /** @throws LinkageError if origins may be missing */
    static void requireOrigins() {
        String known = failure;
        if (known != null) {
            throw new LinkageError(known);
        }
    }

    @Override
    public void integrate(Metadata metadata, BootstrapContext bootstrap, SessionFactoryImplementor factory) {
        note(() -> {
            // Before the application's callbacks, which may change what was loaded.
            factory.getEventListenerRegistry().prependListeners(EventType.POST_LOAD, this);
            factory.getEventListenerRegistry().appendListeners(EventType.INIT_COLLECTION, this);
        });
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        note(() -> {
            SessionImplementor session = event.getSession();
            EntityHolder holder = session.getPersistenceContext()
                    .getEntityHolder(session.generateEntityKey(event.getId(), event.getPersister()));
            EntityEntry entry = holder == null ? null : holder.getEntityEntry();
            if (holder != null && entry != null) {
                // There is no statement for an entity from the second-level cache.
                var load = holder.getJdbcValuesProcessingState();
                noteEntity(entry, load == null ? null : load.getExecutionContext(), session);
            }
        });
    }

    private static void noteEntity(EntityEntry entry, @Nullable Object statement, SessionImplementor session) {
        boolean isByKey = statement == null || statement.getClass().getName().startsWith(LOADERS);
        // Native queries and streams use the adapter itself, and the other queries a subclass.
        boolean isMapped = isByKey
                || (statement instanceof SqmJdbcExecutionContextAdapter
                        && statement.getClass() != SqmJdbcExecutionContextAdapter.class);
        EntityPersister type = entry.getPersister();
        if (isMapped && !type.hasCollections() && !type.hasMutableProperties()) {
            return;
        }
        EntityOrigin origin = EntityOrigin.of(entry);
        origin.hasLoadedValues = true;
        origin.mayBeComputed = !isMapped;
        Object[] state = entry.getLoadedState();
        if (isByKey && state != null) {
            for (Object value : state) {
                if (value instanceof PersistentCollection<?> collection) {
                    EntityOrigin.noteWhole(collection, session);
                }
            }
        }
    }

    @Override
    public void onInitializeCollection(InitializeCollectionEvent event) {
        note(() -> EntityOrigin.noteWhole(event.getCollection(), event.getSession()));
    }

    private static void note(Runnable note) {
        try {
            if (failure == null) {
                note.run();
            }
        } catch (LinkageError otherVersion) {
            failure = otherVersion.toString();
        }
    }
}
