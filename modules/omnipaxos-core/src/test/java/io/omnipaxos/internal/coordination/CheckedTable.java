package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.node.apply.FeatureLevelAware;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.log.Command;
import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.SortedMap;

/** The table of one process, compared with the model after each change. Its snapshots end with the model's version. */
final class CheckedTable implements SessionState, FeatureLevelAware {

    private final SessionTable table;
    private final ModelHistory history;
    private final Observer observer;
    private ModelHistory.Version version;

    interface Observer {

        /** Called before the process sees the command. */
        void applying(long index, Command command, SessionModel next);

        /** The log is about to close a session that was not renewed. */
        void expiring(long session, long wallMillis);
    }

    CheckedTable(SessionTable table, ModelHistory history, Observer observer) {
        this.table = table;
        this.history = history;
        this.observer = observer;
        this.version = history.version(0);
    }

    SessionModel model() {
        return version.model();
    }

    @Override
    public void setFeatureLevel(int level) {
        version = history.atLevel(version, level);
        table.setFeatureLevel(level);
    }

    @Override
    public byte[] apply(long index, Command command) {
        ModelHistory.Version before = version;
        version = history.after(before, index, command);
        observer.applying(index, command, model());
        byte[] result = table.apply(index, command);
        history.compare(table, before, version, "at index " + index);
        return result;
    }

    @Override
    public Snapshot snapshot() {
        Snapshot snapshot = table.snapshot();
        int id = version.id();
        return target -> {
            snapshot.writeTo(target);
            new DataOutputStream(target).writeInt(id);
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        byte[] bytes = source.readAllBytes();
        int length = bytes.length - Integer.BYTES;
        ModelHistory.Version before = version;
        version = history.version(ByteBuffer.wrap(bytes).getInt(length));
        table.restore(new ByteArrayInputStream(bytes, 0, length));
        history.compare(table, before, version, "after a snapshot was installed");
    }

    @Override
    public long fingerprint() {
        return table.fingerprint();
    }

    @Override
    public SortedMap<Long, Session> sessions() {
        return table.sessions();
    }

    @Override
    public boolean isAssigned(long token) {
        return table.isAssigned(token);
    }

    @Override
    public byte[] closeCommand(long session, long wallMillis) {
        observer.expiring(session, wallMillis);
        return table.closeCommand(session, wallMillis);
    }
}
