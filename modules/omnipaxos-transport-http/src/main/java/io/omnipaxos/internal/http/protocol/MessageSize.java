package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.internal.directory.MembershipReport;
import io.omnipaxos.internal.directory.NodeProfile;
import io.omnipaxos.internal.wire.EntryEncoding;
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
        if (message instanceof AcceptDecide accept) {
            return MESSAGE + entries(accept.entries());
        }
        if (message instanceof AcceptSync sync) {
            return MESSAGE + entries(sync.entries());
        }
        if (message instanceof Promise promise) {
            return MESSAGE + entries(promise.entries());
        }
        if (message instanceof ForwardedAppend forwarded) {
            return MESSAGE + entries(forwarded.commands());
        }
        if (message instanceof Decided decided) {
            return MESSAGE + entries(decided.entries());
        }
        if (message instanceof SnapshotPiece piece) {
            // A stop-sign is hardly more than its configuration.
            return (long) MESSAGE + new StopSign(piece.snapshot().configuration(), 0).size() + piece.bytes().length;
        }
        if (message instanceof Handshake handshake) {
            return (long) MESSAGE
                    + new StopSign(handshake.configuration(), 0).size()
                    + (long) MEMBER
                            * (handshake.storages().size()
                                    + handshake.configuredNodes().size());
        }
        if (message instanceof AppendRefused refused) {
            return MESSAGE + (long) PROPOSAL * refused.ids().size();
        }
        if (message instanceof Fingerprints fingerprints) {
            return MESSAGE + (long) FINGERPRINT * fingerprints.fingerprints().size();
        }
        if (message instanceof SessionAges ages) {
            return MESSAGE + (long) SESSION_AGE * ages.ageNanos().size();
        }
        NodeProfile profile = message instanceof Announcement announcement ? announcement.profile() : null;
        MembershipReport report = profile == null ? null : profile.membership();
        if (report != null) {
            return MESSAGE
                    + (long) MEMBER * report.unreached().size()
                    + entries(List.of(new StopSign(report.configured(), 0), new StopSign(report.current(), 0)));
        }
        return MESSAGE;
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
