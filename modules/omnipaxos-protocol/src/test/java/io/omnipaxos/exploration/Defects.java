package io.omnipaxos.exploration;

import io.omnipaxos.effect.Effects;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.Message;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Defects for the tests of the checks. */
final class Defects {

    static final Defect SENDS_BEFORE_SYNC = (node, effects) -> withMessages(
            effects,
            Stream.concat(effects.sendNow().stream(), effects.sendAfterSync().stream())
                    .toList(),
            List.of());

    static final Defect STORES_OTHER_COMMANDS = writes(batch -> {
        LogWrite write = batch.entries();
        return write == null
                ? batch
                : batch.then(WriteBatch.entries(new LogWrite(
                        write.firstIndex(),
                        write.entries().stream().map(Defects::alter).toList())));
    });

    private Defects() {}

    private static LogEntry alter(LogEntry entry) {
        return entry instanceof Command command
                ? new Command(command.id(), command.oldestPending(), 0, new byte[1])
                : entry;
    }

    static Defect on(Set<Long> pids, Defect defect) {
        return (node, effects) -> pids.contains(node.pid()) ? defect.distort(node, effects) : effects;
    }

    /** Limits a defect to the step in which a node stores the fifth entry, when the first leader is established. */
    static Defect once(long pid, Defect defect) {
        return (node, effects) -> {
            LogWrite write = effects.persist().entries();
            return node.pid() == pid && write != null && write.firstIndex() == 5
                    ? defect.distort(node, effects)
                    : effects;
        };
    }

    static Defect leasesOf(long nanos) {
        return leases(lease -> new Lease(lease.ballot(), lease.fencingToken(), lease.sentAt(), nanos));
    }

    static Defect leases(UnaryOperator<Lease> change) {
        return (node, effects) -> {
            Lease lease = effects.lease();
            return lease == null ? effects : with(effects, change.apply(lease), effects.persist(), effects.notices());
        };
    }

    static Defect writes(UnaryOperator<WriteBatch> change) {
        return (node, effects) -> with(effects, effects.lease(), change.apply(effects.persist()), effects.notices());
    }

    static Defect notices(UnaryOperator<Notice> change) {
        return (node, effects) -> with(
                effects,
                effects.lease(),
                effects.persist(),
                effects.notices().stream().map(change).toList());
    }

    static Defect sends(Message message) {
        return (node, effects) -> withMessages(
                effects, List.of(new Envelope("explored", 1, node.pid(), 3, message)), effects.sendAfterSync());
    }

    static Defect loses(Predicate<Envelope> lost) {
        return (node, effects) -> withMessages(
                effects,
                effects.sendNow().stream().filter(lost.negate()).toList(),
                effects.sendAfterSync().stream().filter(lost.negate()).toList());
    }

    private static Effects with(Effects effects, @Nullable Lease lease, WriteBatch persist, List<Notice> notices) {
        return new Effects(
                lease,
                effects.snapshotParts(),
                persist,
                effects.sendNow(),
                effects.sendAfterSync(),
                effects.applyThrough(),
                notices);
    }

    private static Effects withMessages(Effects effects, List<Envelope> now, List<Envelope> afterSync) {
        return new Effects(
                effects.lease(),
                effects.snapshotParts(),
                effects.persist(),
                now,
                afterSync,
                effects.applyThrough(),
                effects.notices());
    }
}
