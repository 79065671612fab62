package io.omnipaxos.internal.log.memory;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.tenure.Observations;
import io.omnipaxos.internal.node.apply.AppliedState;
import io.omnipaxos.internal.node.apply.FencedCommand;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.internal.node.runtime.SessionLog;
import io.omnipaxos.internal.node.runtime.SessionService;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.SnapshotException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log without peers or storage: every entry is committed at once, whoever leads. It begins at the highest feature level that
 * its services allow. If a state machine throws, only that command fails. Thread-safe.
 */
public final class MemoryLog implements ServiceLog, AutoCloseable {

    private final Supplier<Services> services;
    private final LongSupplier boundToken;
    private final ExecutorService applyThread;
    private final ExecutorService answerThreads;

    private final Host host = Host.machine();
    private volatile @Nullable AppliedState state;
    private volatile @Nullable SessionService sessions;

    // the applying thread's
    private long lastIndex;
    private byte @Nullable [] snapshot;

    /**
     * Creates an empty log. Closing it shuts the executors down.
     *
     * @param services called on first use, because a state machine may depend on the log
     * @param boundToken the fencing token of the calling thread's leader-only work, or 0
     * @param applyThread runs one task at a time, in order
     * @param answerThreads complete the futures
     */
    public MemoryLog(
            Supplier<Services> services,
            LongSupplier boundToken,
            ExecutorService applyThread,
            ExecutorService answerThreads) {
        this.services = services;
        this.boundToken = boundToken;
        this.applyThread = applyThread;
        this.answerThreads = answerThreads;
    }

    /** Appends a command for the default state machine. */
    public CompletableFuture<Committed> append(byte[] command) {
        return append(() -> state().services().defaultService(), command);
    }

    @Override
    public CompletableFuture<Committed> append(int service, byte[] command) {
        return append(() -> service, command);
    }

    private CompletableFuture<Committed> append(IntSupplier service, byte[] command) {
        long token = boundToken.getAsLong();
        SessionService attached = sessions;
        long[] fences = attached == null ? new long[0] : attached.boundTokens();
        return submit(() -> commit(service.getAsInt(), command, token, fences));
    }

    /**
     * Attaches the {@link SessionService}, if there is one, as a candidate for its names. Its sessions last until
     * {@link #expireSessions} or {@link #restoreSnapshot}.
     *
     * @param settings supplies the pid and the timeouts
     * @return completes with whether there is such a service
     */
    public CompletableFuture<Boolean> startSessions(NodeSettings settings) {
        return startSessions(settings, List.of());
    }

    /** As {@link #startSessions(NodeSettings)}, and reports the handovers of names to the observers. */
    public CompletableFuture<Boolean> startSessions(NodeSettings settings, List<NodeObserver> observers) {
        return submit(() -> {
            SessionService service = SessionService.of(state().services());
            if (service != null && sessions == null) {
                sessions = service;
                service.attach(
                        new Sessions(new Observations(List.copyOf(observers), answerThreads)),
                        settings,
                        NodeEnvironment.of(host));
                service.stand();
            }
            return service != null;
        });
    }

    /**
     * Closes all sessions, as if they had not been renewed.
     *
     * @return completes with the index at which their names and locks have ended
     */
    public CompletableFuture<Long> expireSessions() {
        return submit(this::closeSessions);
    }

    private long closeSessions() {
        SessionState open = state().sessions();
        if (open != null) {
            for (long session : open.sessions().keySet()) {
                commit(
                        state().sessionService(),
                        open.closeCommand(session, host.now().wallMillis()),
                        0);
            }
        }
        return lastIndex;
    }

    private Committed commit(int service, byte[] payload, long token, long... fences) {
        long index = ++lastIndex;
        long address = Command.address(fences.length == 0 ? service : Services.FENCED, token);
        byte[] logged = fences.length == 0 ? payload : FencedCommand.wrap(service, fences, payload);
        Result result = new Result();
        state().apply(index, new Command(new ProposalId(1, 1, index), index, address, logged), result);
        return Objects.requireNonNull(result.committed);
    }

    /**
     * Appends a leadership entry, after which commands with older tokens are refused.
     *
     * @return completes with its index, the new fencing token
     */
    public CompletableFuture<Long> beginLeadership() {
        return submit(this::fence);
    }

    private long fence() {
        long index = ++lastIndex;
        state().apply(index, new LeadershipEntry(new Ballot(1, index, 0, 1)), new Result());
        return index;
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        return submit(() -> {
            AppliedState _ = state();
            return lastIndex;
        });
    }

    @Override
    public CompletableFuture<Long> snapshot() {
        return submit(() -> {
            AppliedState current = state();
            snapshot = null;
            ByteArrayOutputStream target = new ByteArrayOutputStream();
            try {
                current.snapshot().writeTo(target);
            } catch (IOException | RuntimeException failure) {
                throw new SnapshotException("The snapshot failed: " + failure, failure);
            }
            snapshot = target.toByteArray();
            return lastIndex;
        });
    }

    /**
     * Returns to the latest snapshot, if it succeeded, and begins a leadership. Indexes and tokens keep rising, so work that is
     * still running cannot write.
     *
     * @return completes with the new fencing token
     */
    public CompletableFuture<Long> restoreSnapshot() {
        return submit(() -> {
            try {
                if (snapshot != null) {
                    state().restore(new ByteArrayInputStream(snapshot));
                }
            } finally {
                closeSessions();
                fence();
            }
            return lastIndex;
        });
    }

    @Override
    public void close() {
        SessionService attached = sessions;
        if (attached != null) {
            boolean _ = attached.detach(false);
        }
        applyThread.shutdownNow();
        answerThreads.shutdown();
    }

    private AppliedState state() {
        AppliedState current = state;
        if (current == null) {
            Services started = services.get();
            current = new AppliedState(started, started.allowedLevel());
            state = current;
        }
        return current;
    }

    private <T> CompletableFuture<T> submit(Callable<T> task) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            applyThread.execute(() -> {
                try {
                    T result = task.call();
                    answerThreads.execute(() -> answer.complete(result));
                } catch (Throwable failure) {
                    answerThreads.execute(() -> answer.completeExceptionally(failure));
                }
            });
        } catch (RejectedExecutionException closed) {
            answer.completeExceptionally(new AppendException(AppendException.Outcome.NO_LEADER, "This log is closed"));
        }
        return answer;
    }

    private final class Sessions implements SessionLog {

        /** Outlasts any test, also one that is paused in a debugger. */
        private static final Duration DURATION = Duration.ofDays(365);

        private final NodeObserver observer;

        Sessions(NodeObserver observer) {
            this.observer = observer;
        }

        @Override
        public NodeObserver observer() {
            return observer;
        }

        @Override
        public long owner() {
            return 1;
        }

        @Override
        public Duration duration(Duration configured) {
            return DURATION;
        }

        @Override
        public CompletableFuture<Committed> append(int service, byte[] command) {
            return submit(() -> commit(service, command, 0));
        }

        @Override
        public void renew(Session session, Consumer<Lease> confirmed) {
            SessionState open = state().sessions();
            if (open != null && open.sessions().containsKey(session.id())) {
                confirmed.accept(new Lease(Ballot.NONE, session.id(), host.now(), DURATION.toNanos()));
            }
        }
    }

    private static final class Result implements AppliedState.Results {

        private @Nullable Committed committed;

        @Override
        public void committed(Command command, long index, byte[] result) {
            committed = new Committed(index, result);
        }

        @Override
        public void stale(Command command, long newestToken) {
            throw new AppendException(
                    AppendException.Outcome.STALE_TOKEN,
                    Objects.requireNonNullElse(
                            FencedCommand.rejection(command, newestToken),
                            "the command carries the token "
                                    + command.withoutAddress().fencingToken() + ", but a leadership with token "
                                    + newestToken + " has begun; it was not applied"));
        }
    }
}
