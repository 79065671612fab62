package io.omnipaxos.log;

import java.util.Arrays;

/**
 * An application's command.
 *
 * @param id who proposed it
 * @param oldestPending the lowest sequence of the same node and boot whose outcome was open when this was proposed, at
 *     most its own; a copy of anything below it that turns up later is not applied
 * @param fencingToken the token of the leadership on whose behalf it was proposed, or 0 if it was proposed outside
 *     leader-only work; a command whose token is older than the newest leadership entry before it is not applied. In the
 *     log, a command that is {@linkplain #address addressed to a service} has a negative value here; a state machine never sees one
 * @param payload the bytes for the state machine; must not be changed by anybody after the command is made
 */
public record Command(ProposalId id, long oldestPending, long fencingToken, byte[] payload) implements LogEntry {

    /** What names and numbers take in the most wordy of the encodings. */
    private static final int FRAME_BYTES = 200;

    private static final int TOKEN_BITS = 56;
    private static final long TOKEN_MASK = (1L << TOKEN_BITS) - 1;

    public Command {
        if (oldestPending > id.sequence()) {
            throw new IllegalArgumentException(
                    "a command is pending itself: sequence " + id.sequence() + ", oldest pending " + oldestPending);
        }
    }

    /**
     * Packs a service id and a token into one value for {@link #fencingToken()}. Custom storages and transports that copy the
     * components of a command therefore preserve its service.
     *
     * @param service from 0 to 127
     * @param token 0 or a fencing token below 2<sup>56</sup>
     */
    public static long address(int service, long token) {
        if (service < 0 || service > Byte.MAX_VALUE || (token & ~TOKEN_MASK) != 0) {
            throw new IllegalArgumentException("Cannot address service " + service + " with token " + token);
        }
        return Long.MIN_VALUE | (long) service << TOKEN_BITS | token;
    }

    /** Whether this command names a service. Otherwise it is for the node's default state machine. */
    public boolean addressed() {
        return fencingToken < 0;
    }

    /** The id of the addressed service, or -1. */
    public int service() {
        return addressed() ? (int) (fencingToken >>> TOKEN_BITS) & Byte.MAX_VALUE : -1;
    }

    /** This command as its state machine receives it, with the plain fencing token. */
    public Command withoutAddress() {
        return addressed() ? new Command(id, oldestPending, fencingToken & TOKEN_MASK, payload) : this;
    }

    @Override
    public int size() {
        return FRAME_BYTES + payload.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Command that
                && id.equals(that.id)
                && oldestPending == that.oldestPending
                && fencingToken == that.fencingToken
                && Arrays.equals(payload, that.payload);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return "Command[" + id.pid() + "/" + id.boot() + "/" + id.sequence() + ", " + payload.length + " bytes]";
    }
}
