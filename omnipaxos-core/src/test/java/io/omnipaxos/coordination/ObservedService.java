package io.omnipaxos.coordination;

import io.omnipaxos.apply.Session;
import io.omnipaxos.apply.SessionState;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.SessionLog;
import io.omnipaxos.node.SessionService;
import io.omnipaxos.service.session.SessionTable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A coordinator that reports each command that it appends, and its table after each command that it applies. */
record ObservedService(Coordinator coordinator, Observer observer, Runnable appending, Predicate<Session> renewalIsLost)
        implements SessionService {

    interface Observer {
        void applied(long index, SessionTable table);
    }

    @Override
    public SessionState start() {
        return new State((SessionTable) coordinator.start(), observer);
    }

    @Override
    public int id() {
        return coordinator.id();
    }

    @Override
    public int featureLevel() {
        return coordinator.featureLevel();
    }

    @Override
    public String feature() {
        return coordinator.feature();
    }

    @Override
    public void attach(SessionLog log, NodeSettings settings, Host host) {
        coordinator.attach(new Log(log, appending, renewalIsLost), settings, host);
    }

    @Override
    public void stand() {
        coordinator.stand();
    }

    @Override
    public void stepAside(boolean aside) {
        coordinator.stepAside(aside);
    }

    @Override
    public void stopAdmitting() {
        coordinator.stopAdmitting();
    }

    @Override
    public CompletableFuture<Void> handOver() {
        return coordinator.handOver();
    }

    @Override
    public boolean detach(boolean graceful) {
        return coordinator.detach(graceful);
    }

    @Override
    public long[] boundTokens() {
        return coordinator.boundTokens();
    }

    private record Log(SessionLog log, Runnable appending, Predicate<Session> renewalIsLost) implements SessionLog {

        @Override
        public CompletableFuture<Committed> append(int service, byte[] command) {
            appending.run();
            return log.append(service, command);
        }

        @Override
        public long owner() {
            return log.owner();
        }

        @Override
        public boolean isStarting() {
            return log.isStarting();
        }

        @Override
        public boolean isMember() {
            return log.isMember();
        }

        @Override
        public Duration duration(Duration configured) {
            return log.duration(configured);
        }

        @Override
        public void renew(Session session, Consumer<Lease> confirmed) {
            if (!renewalIsLost.test(session)) {
                log.renew(session, confirmed);
            }
        }

        @Override
        public boolean isLost(Session session) {
            return log.isLost(session);
        }
    }

    private record State(SessionTable table, Observer observer) implements SessionState {

        @Override
        public byte[] apply(long index, Command command) {
            byte[] result = table.apply(index, command);
            observer.applied(index, table);
            return result;
        }

        @Override
        public Snapshot snapshot() {
            return table.snapshot();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            table.restore(source);
        }

        @Override
        public long fingerprint() {
            return table.fingerprint();
        }

        @Override
        public SortedMap<Long, Session> sessions() {
            return table.sessions();
        }

        @Override
        public boolean isAssigned(long token) {
            return table.isAssigned(token);
        }

        @Override
        public byte[] closeCommand(long session, long wallMillis) {
            return table.closeCommand(session, wallMillis);
        }

        @Override
        public SessionState detached() {
            return table.detached();
        }
    }
}
