package io.omnipaxos.internal.node.apply;

import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** A service, or an application's state machine, that concatenates its commands. */
public final class Journal implements Service, StateMachine {

    private final int id;
    private final int level;
    private volatile String text = "";
    private volatile long lastToken;

    public Journal(int id, int level) {
        this.id = id;
        this.level = level;
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public String text() {
        return text;
    }

    public long lastToken() {
        return lastToken;
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public int supportedLevel() {
        return level;
    }

    @Override
    public StateMachine start() {
        text = "";
        return this;
    }

    @Override
    public byte[] apply(long index, Command command) {
        lastToken = command.fencingToken();
        text = text.concat(new String(command.payload(), StandardCharsets.UTF_8));
        return bytes(text);
    }

    @Override
    public long fingerprint() {
        return text.hashCode();
    }

    /** Closes its streams, as applications do. */
    @Override
    public Snapshot snapshot() {
        byte[] state = bytes(text);
        return target -> {
            try (target) {
                target.write(state);
            }
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        try (source) {
            text = new String(source.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
