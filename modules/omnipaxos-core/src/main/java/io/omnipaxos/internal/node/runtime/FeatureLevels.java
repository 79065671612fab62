package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.node.apply.AppliedState;
import io.omnipaxos.internal.node.apply.FencedCommand;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.protocol.directory.LibraryVersion;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.FeatureStatus;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Raises an older log to the current format: when a node becomes its leader, or before the first command that needs it. No member is asked,
 * because a release reads a format before the next one writes it. Only tickets depend on the other members, which all need
 * the ticket table. Thread-safe.
 */
public final class FeatureLevels {

    private static final int MAX_WAITING = 1000;

    private final AppliedState state;
    private final Members members;
    private final Proposer proposer;
    private final Supplier<CompletableFuture<Long>> readBarrier;
    private final Executor answers;
    private final int allowedLevel;

    /** The level that this node's commands need. */
    private final int commandLevel;

    /** The commands that wait for a raise, in their order. */
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    private volatile boolean raising;

    /** What the other members have announced. */
    public interface Members {

        Map<Long, Support> latest();
    }

    /** The release of a member, the highest level that it can apply, and the highest that it can use. */
    public record Support(String version, int supportedLevel, int allowedLevel) {}

    /** Appends to the log without checking its format. */
    interface Proposer {

        CompletableFuture<Committed> append(byte[] payload, long token);
    }

    private record Waiting(byte[] payload, long address, CompletableFuture<Committed> result) {}

    FeatureLevels(
            AppliedState state,
            Members members,
            Proposer proposer,
            Supplier<CompletableFuture<Long>> readBarrier,
            Executor answers) {
        this.state = state;
        this.members = members;
        this.proposer = proposer;
        this.readBarrier = readBarrier;
        this.answers = answers;
        this.allowedLevel = state.services().allowedLevel();
        this.commandLevel = Math.min(allowedLevel, Services.OPERATIONS_LEVEL);
    }

    public int level() {
        return state.featureLevel();
    }

    /** Appends a command for a service. */
    public CompletableFuture<Committed> append(int service, byte[] payload, long token) {
        return state.services().needsAddress(service, payload)
                ? appendAddressed(payload, Command.address(service, token))
                : proposer.append(payload, token);
    }

    /** As {@link #append}, for a command that is applied only while these tokens of names and locks are in force. */
    public CompletableFuture<Committed> appendFenced(int service, byte[] payload, long token, long[] fences) {
        state.services().require(service);
        return appendAddressed(FencedCommand.wrap(service, fences, payload), Command.address(Services.FENCED, token));
    }

    /** Appends an entry without any effect, and completes with its index. The first level has no such entry, and completes with 0. */
    public CompletableFuture<Long> appendNoOp() {
        return level() == Services.FIRST_LEVEL
                ? CompletableFuture.completedFuture(0L)
                : CompletableFuture.completedFuture(level())
                        .thenComposeAsync(this::appendRaise, answers)
                        .thenApply(Committed::index);
    }

    private CompletableFuture<Committed> appendAddressed(byte[] payload, long address) {
        if (level() >= commandLevel && !raising) {
            return proposer.append(payload, address);
        }
        Waiting command = new Waiting(payload, address, new CompletableFuture<>());
        synchronized (this) {
            if (waiting.size() >= MAX_WAITING) {
                return CompletableFuture.failedFuture(new AppendException(
                        AppendException.Outcome.OVERLOADED, "Too many commands wait for the log; try again later"));
            }
            waiting.add(command);
            raise(commandLevel);
        }
        return command.result();
    }

    /** Raises the log as far as all members can use it. Called on a node that has applied the whole log, and so knows them. */
    public void upgrade() {
        if (level() < allowedLevel && !raising) {
            int wanted =
                    allowedLevel >= Services.TICKETS_LEVEL && withoutTickets() == null ? allowedLevel : commandLevel;
            if (level() < wanted) {
                raise(wanted);
            }
        }
    }

    /** Returns a member that keeps the cluster from using tickets, or null. */
    private @Nullable Long withoutTickets() {
        return allowedLevel < Services.TICKETS_LEVEL
                ? null
                : members.latest().entrySet().stream()
                        .filter(member -> member.getValue().allowedLevel() < Services.TICKETS_LEVEL)
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(null);
    }

    /** Reads the log first, which may have the level already. Runs on another thread, because the caller may be the loop. */
    private synchronized void raise(int level) {
        if (!raising) {
            raising = true;
            answers.execute(() -> {
                var _ = readBarrier
                        .get()
                        .thenCompose(
                                index -> level() < level ? appendRaise(level) : CompletableFuture.completedFuture(null))
                        .whenComplete((committed, failure) -> release(failure));
            });
        }
    }

    private CompletableFuture<Committed> appendRaise(int level) {
        return proposer.append(Services.raiseCommand(level), Command.address(Services.FEATURE_LEVEL, 0));
    }

    /** Proposes the waiting commands. Later ones queue until none is left, so that they cannot overtake. */
    private void release(@Nullable Throwable failure) {
        boolean raised = level() >= commandLevel;
        for (Waiting command = next(); command != null; command = next()) {
            CompletableFuture<Committed> result = command.result();
            CompletableFuture<Committed> proposed = raised
                    ? proposer.append(command.payload(), command.address())
                    : CompletableFuture.failedFuture(notProposed(failure));
            var _ = proposed.whenCompleteAsync(
                    (committed, refusal) -> {
                        if (refusal == null) {
                            result.complete(committed);
                        } else {
                            result.completeExceptionally(refusal);
                        }
                    },
                    answers);
        }
    }

    private synchronized @Nullable Waiting next() {
        Waiting next = waiting.poll();
        raising = next != null;
        return next;
    }

    /** The outcome of the raise may be unknown, but the command has never left this node. */
    private static AppendException notProposed(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return new AppendException(
                AppendException.Outcome.NO_LEADER,
                "The command was not sent: "
                        + (cause == null ? "the log has lost its latest entries" : cause.getMessage()));
    }

    public FeatureStatus status() {
        Map<Long, FeatureStatus.Release> releases = new TreeMap<>();
        members.latest()
                .forEach((pid, peer) ->
                        releases.put(pid, new FeatureStatus.Release(peer.version(), peer.supportedLevel())));
        int level = level();
        Long obstacle = level < allowedLevel ? withoutTickets() : null;
        return new FeatureStatus(
                level,
                new FeatureStatus.Release(
                        LibraryVersion.VALUE, Math.max(state.services().usableLevel(), level)),
                releases,
                obstacle == null
                        ? null
                        : "Locks do not use the ticket table yet, because node " + obstacle
                                + " runs an earlier release, or has started without the table or with omnipaxos.feature-level below 5. Update it, give it the table and its grants, or remove the setting, before you restart it");
    }
}
