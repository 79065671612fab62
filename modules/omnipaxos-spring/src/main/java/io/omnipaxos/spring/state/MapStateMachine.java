package io.omnipaxos.spring.state;

import io.omnipaxos.internal.service.map.MapStore;
import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;

/** The state of all maps as a {@link StateMachine} bean. One thread applies commands; any thread may read. */
public final class MapStateMachine implements StateMachine {

    private final MapStore store = new MapStore();

    /**
     * The state itself, which does not depend on Spring.
     *
     * @hidden
     */
    public MapStore store() {
        return store;
    }

    @Override
    public byte[] apply(long index, Command command) {
        return store.apply(index, command);
    }

    @Override
    public Snapshot snapshot() {
        return store.snapshot();
    }

    @Override
    public long fingerprint() {
        return store.fingerprint();
    }

    @Override
    public void restore(InputStream source) throws IOException {
        store.restore(source);
    }

    /** Empties all maps, see {@link MapStore#reset}. */
    public void reset() {
        store.reset();
    }

    /** Returns the number of commands that could not be parsed. */
    public long malformed() {
        return store.malformed();
    }
}
