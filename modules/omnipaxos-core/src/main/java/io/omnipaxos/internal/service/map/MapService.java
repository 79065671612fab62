package io.omnipaxos.internal.service.map;

import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.statemachine.StateMachine;

/**
 * Registers the maps on a log.
 *
 * @param store the state of the maps
 * @param ownsMapFormat false if the application's state machine embeds maps, so that data in their format belongs to it
 */
public record MapService(MapStore store, boolean ownsMapFormat) implements Service {

    public static final int ID = 2;

    @Override
    public int id() {
        return ID;
    }

    @Override
    public StateMachine start() {
        store.reset();
        return store;
    }

    @Override
    public boolean ownsCommand(byte[] payload) {
        return ownsMapFormat && MapCodec.isCommand(payload);
    }

    @Override
    public boolean ownsSnapshot(byte[] head) {
        return ownsMapFormat && MapSnapshot.isHeader(head);
    }
}
