package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.internal.protocol.directory.MembershipReport;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.internal.protocol.wire.EntryEncoding;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.StopSign;
import io.omnipaxos.message.LearningMessage.Announcement;
import io.omnipaxos.message.LearningMessage.Decided;
import io.omnipaxos.message.LearningMessage.Fingerprints;
import io.omnipaxos.message.LearningMessage.Handshake;
import io.omnipaxos.message.LearningMessage.SessionAges;
import io.omnipaxos.message.LearningMessage.SnapshotPiece;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage.AcceptDecide;
import io.omnipaxos.message.ReplicationMessage.AcceptSync;
import io.omnipaxos.message.ReplicationMessage.AppendRefused;
import io.omnipaxos.message.ReplicationMessage.ForwardedAppend;
import io.omnipaxos.message.ReplicationMessage.Promise;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes a message takes on the wire, at most: what queues and batches are bounded by, so that nothing has to
 * be encoded before it is known whether it fits.
 */
public final class MessageSize {

    /** The frame of a batch: names, cluster id, pids and boot. */
    public static final int BATCH = 256;

    private static final int MESSAGE = 512;

    private static final int PROPOSAL = 64;
    private static final int MEMBER = 64;

    private static final int FINGERPRINT = 64;
    private static final int SESSION_AGE = 18;

    private MessageSize() {}

    public static long of(Message message) {
        return MESSAGE
                + switch (message) {
                    case AcceptDecide accept -> entries(accept.entries());
                    case AcceptSync sync -> entries(sync.entries());
                    case Promise promise -> entries(promise.entries());
                    case ForwardedAppend forwarded -> entries(forwarded.commands());
                    case Decided decided -> entries(decided.entries());
                    // A stop-sign is hardly more than its configuration.
                    case SnapshotPiece piece ->
                        (long) new StopSign(piece.snapshot().configuration(), 0).size() + piece.bytes().length;
                    case Handshake handshake ->
                        new StopSign(handshake.configuration(), 0).size()
                                + (long) MEMBER
                                        * (handshake.storages().size()
                                                + handshake.configuredNodes().size());
                    case AppendRefused refused ->
                        (long) PROPOSAL * refused.ids().size();
                    case Fingerprints fingerprints ->
                        (long) FINGERPRINT * fingerprints.fingerprints().size();
                    case SessionAges ages ->
                        (long) SESSION_AGE * ages.ageNanos().size();
                    case Announcement announcement -> membership(announcement.profile());
                    default -> 0L;
                };
    }

    private static long membership(@Nullable NodeProfile profile) {
        MembershipReport report = profile == null ? null : profile.membership();
        return report == null
                ? 0
                : (long) MEMBER * report.unreached().size()
                        + entries(List.of(new StopSign(report.configured(), 0), new StopSign(report.current(), 0)));
    }

    /** A closer bound for a message in a frame, where entries have no field names. */
    static long packed(Message message) {
        if (!(message instanceof AcceptDecide accept)) {
            return of(message);
        }
        long bytes = MESSAGE;
        for (LogEntry entry : accept.entries()) {
            bytes += Integer.BYTES + EntryEncoding.lengthOf(entry);
        }
        return bytes;
    }

    /** Entries count themselves with what they take at most. */
    private static long entries(List<? extends LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.size();
        }
        return bytes;
    }
}
