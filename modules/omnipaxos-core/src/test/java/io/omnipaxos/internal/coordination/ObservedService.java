package io.omnipaxos.internal.coordination;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.internal.node.runtime.SessionService;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A coordinator whose table, appends and renewals pass through an observer. */
record ObservedService(Coordinator coordinator, Observer observer) implements SessionService {

    interface Observer {

        SessionState started(SessionTable table);

        CompletableFuture<Committed> append(SessionLog log, byte[] command);

        void renew(SessionLog log, Session session, Consumer<Lease> confirmed);

        boolean detach(boolean graceful);
    }

    @Override
    public SessionState start() {
        return observer.started((SessionTable) coordinator.start());
    }

    @Override
    public int id() {
        return coordinator.id();
    }

    @Override
    public int supportedLevel() {
        return coordinator.supportedLevel();
    }

    @Override
    public int usableLevel() {
        return coordinator.usableLevel();
    }

    @Override
    public void attach(SessionLog log, NodeSettings settings, NodeEnvironment environment) {
        coordinator.attach(new Log(log, observer), settings, environment);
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
        return observer.detach(graceful);
    }

    @Override
    public long[] boundTokens() {
        return coordinator.boundTokens();
    }

    private record Log(SessionLog log, Observer listener) implements SessionLog {

        @Override
        public boolean isResuming() {
            return log.isResuming();
        }

        @Override
        public CompletableFuture<Committed> append(int service, byte[] command) {
            return listener.append(log, command);
        }

        @Override
        public CompletableFuture<?> readBarrier() {
            return log.readBarrier();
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
            listener.renew(log, session, confirmed);
        }

        @Override
        public boolean isPolled() {
            return log.isPolled();
        }

        @Override
        public void poll(long maxAgeNanos) {
            log.poll(maxAgeNanos);
        }

        @Override
        public void draining(boolean draining) {
            log.draining(draining);
        }

        @Override
        public boolean isLost(Session session) {
            return log.isLost(session);
        }
    }
}
