package io.omnipaxos.internal.node.apply;

import io.omnipaxos.log.Command;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A command that was appended under names or locks. It is applied only while all of them are still assigned under these tokens.
 * In the log it is addressed to {@link Services#FENCED}; its payload is the service id, a 16-bit count, the tokens and the
 * service's payload.
 */
public final class FencedCommand {

    private static final int HEADER_BYTES = Byte.BYTES + Short.BYTES;

    private FencedCommand() {}

    /** Returns the number of bytes that these tokens add to a command. */
    public static int overhead(long[] tokens) {
        return tokens.length == 0 ? 0 : HEADER_BYTES + tokens.length * Long.BYTES;
    }

    /**
     * Wraps the payload of a service.
     *
     * @param tokens at least one, the innermost first. From feature level 4, a lock's token does not identify it, and is followed
     *     by a negative number that does
     */
    public static byte[] wrap(int service, long[] tokens, byte[] payload) {
        if (tokens.length > Short.MAX_VALUE) {
            throw new IllegalStateException(
                    "More than " + Short.MAX_VALUE + " names and locks are bound to this thread");
        }
        ByteBuffer bytes = ByteBuffer.allocate(overhead(tokens) + payload.length);
        bytes.put((byte) service).putShort((short) tokens.length);
        for (long token : tokens) {
            bytes.putLong(token);
        }
        return bytes.put(payload).array();
    }

    /**
     * Returns a command as its service receives it, with the innermost token, or null if one of its assignments has ended.
     * Returns any other command unchanged.
     */
    static @Nullable Command unwrap(Command command, @Nullable SessionState sessions) {
        if (command.service() != Services.FENCED) {
            return command;
        }
        if (sessions == null) {
            throw new IllegalStateException("The cluster uses names or locks, but this node lacks their service");
        }
        ByteBuffer bytes = ByteBuffer.wrap(command.payload());
        int service = bytes.get();
        for (int left = bytes.getShort(); left > 0; left--) {
            long token = bytes.getLong();
            boolean hasAssignment = left > 1 && bytes.getLong(bytes.position()) < 0;
            if (!hasAssignment && !sessions.isAssigned(token)) {
                return null;
            }
        }
        return new Command(
                command.id(),
                command.oldestPending(),
                Command.address(service, bytes.getLong(HEADER_BYTES)),
                Arrays.copyOfRange(command.payload(), bytes.position(), bytes.limit()));
    }

    /** Explains why a command was rejected, given the arguments of {@link AppliedState.Results#stale}. */
    public static @Nullable String rejection(Command command, long newestToken) {
        long token = command.withoutAddress().fencingToken();
        return command.service() == Services.FENCED && (token == 0 || token >= newestToken)
                ? "The command was appended under a named leadership or lock that had been released or reassigned; it was not applied"
                : null;
    }
}
