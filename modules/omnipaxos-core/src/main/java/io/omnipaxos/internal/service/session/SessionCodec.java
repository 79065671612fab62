package io.omnipaxos.internal.service.session;

import static io.omnipaxos.internal.node.apply.DataWriter.writeLongs;

import io.omnipaxos.internal.node.apply.DataWriter;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.service.session.SessionCommand.Close;
import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import io.omnipaxos.internal.service.session.SessionCommand.NameUpdate;
import io.omnipaxos.internal.service.session.SessionCommand.Open;
import io.omnipaxos.internal.service.session.SessionCommand.OpenTickets;
import io.omnipaxos.internal.service.session.SessionCommand.RecordLock;
import io.omnipaxos.internal.service.session.SessionCommand.RevokeLock;
import io.omnipaxos.internal.service.session.SessionCommand.Sweep;
import io.omnipaxos.internal.service.session.SessionCommand.UpdateLock;
import io.omnipaxos.internal.service.session.SessionCommand.UpdateNames;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes a command as a kind byte and its components in order, in the formats of {@link DataOutput}. */
@SuppressWarnings("EnumOrdinal")
final class SessionCodec {

    private static final int OPEN = 1;
    private static final int CLOSE = 2;
    private static final int UPDATE_NAMES = 3;
    private static final int UPDATE_LOCK = 4;
    private static final int SWEEP = 5;
    private static final int REVOKE_LOCK = 6;
    private static final int RECORD_LOCK = 7;
    private static final int OPEN_TICKETS = 8;

    private SessionCodec() {}

    static byte[] encode(SessionCommand command) {
        return DataWriter.bytes(out -> write(command, out));
    }

    private static void write(SessionCommand command, DataOutput out) throws IOException {
        switch (command) {
            case Open open -> {
                out.writeByte(OPEN);
                writeLongs(out, open.owner(), open.attempt(), open.pid(), open.durationNanos(), open.highestToken());
            }
            case Close close -> {
                out.writeByte(CLOSE);
                writeLongs(out, close.session(), close.wallMillis());
            }
            case UpdateNames names -> {
                out.writeByte(UPDATE_NAMES);
                out.writeLong(names.session());
                out.writeInt(names.updates().size());
                for (NameUpdate update : names.updates()) {
                    out.writeUTF(update.name());
                    writeConstant(out, update.candidacy());
                    writeLongs(out, update.releasedToken(), update.successor());
                    out.writeBoolean(update.pinned());
                }
            }
            case UpdateLock lock -> {
                out.writeByte(UPDATE_LOCK);
                writeConstant(out, lock.action());
                writeLongs(out, lock.session(), lock.request());
                out.writeUTF(lock.key());
                writeLongs(out, lock.keepUntilMillis(), lock.wallMillis());
            }
            case RevokeLock revoke -> {
                out.writeByte(REVOKE_LOCK);
                out.writeUTF(revoke.key());
                writeLongs(out, revoke.token(), revoke.keepUntilMillis(), revoke.wallMillis());
            }
            case RecordLock lock -> {
                out.writeByte(RECORD_LOCK);
                writeLongs(out, lock.session(), lock.request());
                out.writeUTF(lock.key());
                writeLongs(
                        out, lock.claim(), lock.token(), lock.sinceMillis(), lock.keepUntilMillis(), lock.wallMillis());
                out.writeBoolean(lock.release());
            }
            case OpenTickets open -> {
                out.writeByte(OPEN_TICKETS);
                writeLongs(out, open.epoch(), open.number());
            }
            case Sweep sweep -> {
                out.writeByte(SWEEP);
                out.writeLong(sweep.wallMillis());
            }
        }
    }

    static SessionCommand decode(byte[] payload) throws IOException {
        DataInput in = new DataInputStream(new ByteArrayInputStream(payload));
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case OPEN -> new Open(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
            case CLOSE -> new Close(in.readLong(), in.readLong());
            case UPDATE_NAMES -> new UpdateNames(in.readLong(), readUpdates(in));
            case UPDATE_LOCK ->
                new UpdateLock(
                        readConstant(in, LockAction.values()),
                        in.readLong(),
                        in.readLong(),
                        in.readUTF(),
                        in.readLong(),
                        in.readLong());
            case OPEN_TICKETS -> new OpenTickets(in.readLong(), in.readLong());
            case SWEEP -> new Sweep(in.readLong());
            case REVOKE_LOCK -> new RevokeLock(in.readUTF(), in.readLong(), in.readLong(), in.readLong());
            case RECORD_LOCK ->
                new RecordLock(
                        in.readLong(),
                        in.readLong(),
                        in.readUTF(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean());
            default -> throw new IOException("Unknown kind of session command: " + kind);
        };
    }

    private static List<NameUpdate> readUpdates(DataInput in) throws IOException {
        List<NameUpdate> updates = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            updates.add(new NameUpdate(
                    in.readUTF(),
                    readConstant(in, Candidacy.values()),
                    in.readLong(),
                    in.readLong(),
                    in.readBoolean()));
        }
        return updates;
    }

    static void writeConstant(DataOutput out, Enum<?> constant) throws IOException {
        out.writeByte(constant.ordinal());
    }

    static <T> T readConstant(DataInput in, T[] constants) throws IOException {
        int ordinal = in.readUnsignedByte();
        if (ordinal >= constants.length) {
            throw new IOException("Unknown constant " + ordinal + " among " + Arrays.toString(constants));
        }
        return constants[ordinal];
    }
}
