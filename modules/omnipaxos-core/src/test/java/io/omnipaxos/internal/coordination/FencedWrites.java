package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.statemachine.StateMachine;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes of one process under a name or lock, some within another lock or the cluster's leadership. Each carries the tokens that
 * were bound, and must be applied exactly if all of them are in force.
 */
@SuppressWarnings({"try", "FutureReturnValueIgnored"})
final class FencedWrites implements Service, StateMachine {

    private static final int ID = 126;

    private final SessionWorkload run;
    private final SessionClient client;
    private @Nullable Grant earlier;
    private @Nullable Grant latest;

    record Grant(long token, Supplier<Admission.Scope> binding, BooleanSupplier held) {}

    FencedWrites(SessionWorkload run, SessionClient client) {
        this.run = run;
        this.client = client;
    }

    /** Later writes may be made under this lock, whether it is still held or not. */
    void remember(Grant lock) {
        earlier = latest;
        latest = lock;
        leadAndWrite();
    }

    void observeLeadership() {
        if (client.node.leadership().isLeader()) {
            client.node.leadership().run(run.clusterTokens::add);
        }
    }

    void write(Grant inner) {
        Grant other = inner.equals(latest) ? earlier : latest;
        write(0, other != null && run.oneIn(3) ? other : inner, inner);
    }

    /** Starts leader-only work, if this node leads, that may outlast the leadership and then writes under a lock. */
    private void leadAndWrite() {
        if (!client.node.leadership().isLeader()) {
            return;
        }
        Admission work = client.node.leadership().admit();
        client.within(4 * run.unitNanos, () -> {
            try (work;
                    Admission.Scope scope = work.bind()) {
                write(work.fencingToken(), latest, latest);
            }
        });
    }

    private void write(long clusterToken, Grant outer, Grant inner) {
        byte[] payload = ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(clusterToken)
                .putLong(outer.token)
                .putLong(inner.token)
                .array();
        try (Admission.Scope first = outer.binding.get();
                Admission.Scope second = inner.binding.get()) {
            client.node.append(ID, payload).whenComplete((committed, failure) -> {
                boolean stale = failure instanceof AppendException refused
                        && refused.outcome() == AppendException.Outcome.STALE_TOKEN;
                run.check(
                        !stale || clusterToken != 0 || !outer.held.getAsBoolean() || !inner.held.getAsBoolean(),
                        "a write of the holder of token %s was rejected",
                        inner.token);
            });
        }
    }

    @Override
    public byte[] apply(long index, Command command) {
        ByteBuffer payload = ByteBuffer.wrap(command.payload());
        long cluster = payload.getLong();
        long outer = payload.getLong();
        long inner = payload.getLong();
        run.clients.forEach(other -> other.writes.observeLeadership());
        Long successor = run.clusterTokens.higher(cluster);
        run.check(
                client.model().isAssigned(outer)
                        && client.model().isAssigned(inner)
                        && (cluster == 0 || successor == null || successor > index),
                "a write under the tokens %s, %s and %s is applied at index %s, after one of them has ended",
                cluster,
                outer,
                inner,
                index);
        run.check(command.fencingToken() == inner, "a write under token %s carries %s", inner, command.fencingToken());
        return new byte[0];
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public StateMachine start() {
        return this;
    }

    @Override
    public Snapshot snapshot() {
        return target -> {};
    }

    @Override
    public void restore(InputStream source) {}
}
