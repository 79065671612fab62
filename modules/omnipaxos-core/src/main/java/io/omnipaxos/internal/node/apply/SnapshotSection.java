package io.omnipaxos.internal.node.apply;

import io.omnipaxos.statemachine.StateMachine;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Frames the state of one service in a snapshot. Its size is not known in advance, so it is streamed in chunks: each follows
 * its 32-bit length, and a length of 0 ends the section. A state machine may close its stream or leave bytes unread.
 */
final class SnapshotSection {

    private static final int CHUNK_BYTES = 1 << 16;

    private SnapshotSection() {}

    static void write(StateMachine.Snapshot state, DataOutputStream target) throws IOException {
        OutputStream chunks = new BufferedOutputStream(new Output(target), CHUNK_BYTES);
        state.writeTo(chunks);
        chunks.flush();
        target.writeInt(0);
    }

    static void read(DataInputStream source, StateMachine machine) throws IOException {
        InputStream chunks = new Input(source);
        machine.restore(chunks);
        chunks.transferTo(OutputStream.nullOutputStream());
    }

    private static final class Output extends OutputStream {

        private final DataOutputStream target;

        Output(DataOutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0) {
                target.writeInt(length);
                target.write(bytes, offset, length);
            }
        }
    }

    private static final class Input extends InputStream {

        private final DataInputStream source;
        private int remaining;
        private boolean ended;

        Input(DataInputStream source) {
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            if (!hasMore()) {
                return -1;
            }
            remaining--;
            return source.readUnsignedByte();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0 && !hasMore()) {
                return -1;
            }
            int count = Math.min(length, remaining);
            source.readFully(bytes, offset, count);
            remaining -= count;
            return count;
        }

        private boolean hasMore() throws IOException {
            if (remaining == 0 && !ended) {
                remaining = source.readInt();
                ended = remaining == 0;
            }
            if (remaining < 0) {
                throw new IOException("A snapshot section is corrupt: chunk length " + remaining);
            }
            return !ended;
        }
    }
}
