package io.omnipaxos.apply;

import io.omnipaxos.internal.service.FeatureLevelAware;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Judges the entries of a log again, without the services, to find the commands that the application was given. */
public final class CommandReplay {

    private final int sessionService;
    private final @Nullable SessionState sessions;
    private CommandFilter filter = new CommandFilter();
    private int featureLevel = Services.FIRST_LEVEL;

    /** Starts before the first entry of a log that has no names or locks. */
    public CommandReplay() {
        this(-1, null);
    }

    CommandReplay(int sessionService, @Nullable SessionState sessions) {
        this.sessionService = sessionService;
        this.sessions = sessions;
    }

    /** Continues after a snapshot, of which only the necessary part is read. */
    public void restore(InputStream snapshot) throws IOException {
        PushbackInputStream peeking = new PushbackInputStream(snapshot);
        int format = peeking.read();
        peeking.unread(format);
        DataInputStream source = new DataInputStream(peeking);
        filter = CommandFilter.readFrom(source);
        if (sessions != null && format == CommandFilter.SECTIONS_FORMAT) {
            int level = source.readInt();
            for (int left = source.readUnsignedByte(); left > 0; left--) {
                SnapshotSection.read(
                        source, source.readUnsignedByte() == sessionService ? sessions : StateMachine.NONE);
            }
            setFeatureLevel(level);
        }
    }

    private void setFeatureLevel(int level) {
        featureLevel = level;
        if (sessions instanceof FeatureLevelAware aware) {
            aware.setFeatureLevel(level);
        }
    }

    /** Judges the next entry, and returns the command that the application was given for it, or null. */
    public @Nullable Command next(long index, LogEntry entry) {
        if (filter.judge(index, entry) != CommandFilter.Verdict.APPLIED || !(entry instanceof Command logged)) {
            return null;
        }
        Command command = FencedCommand.unwrap(logged, sessions);
        if (command == null) {
            return null;
        }
        if (sessions != null && command.service() == sessionService) {
            byte[] unused = sessions.apply(index, command.withoutAddress());
        } else if (command.addressed() && command.service() == Services.FEATURE_LEVEL) {
            setFeatureLevel(
                    Math.max(featureLevel, ByteBuffer.wrap(command.payload()).getInt()));
        }
        return !command.addressed() || command.service() == Services.APPLICATION ? command.withoutAddress() : null;
    }
}
