package io.omnipaxos.coordination;

import io.omnipaxos.apply.Service;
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

    /** Later writes may be nested in this lock, whether it is still held or not. */
    void remember(Grant lock) {
        earlier = latest;
        latest = lock;
    }

    void write(Grant inner) {
        Grant other = inner.equals(latest) ? earlier : latest;
        Grant outer = other != null && run.oneIn(3) ? other : inner;
        if (!client.node.leadership().isLeader() || run.oneIn(2)) {
            write(0, outer, inner);
            return;
        }
        client.node.leadership().run(token -> {
            run.clusterTokens.add(token);
            write(token, outer, inner);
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
    public int featureLevel() {
        return 2;
    }

    @Override
    public String feature() {
        return "fenced writes";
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
