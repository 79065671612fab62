package io.omnipaxos.internal.spring.candidacy;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.candidacy.StandbyRecords.Entry;
import io.omnipaxos.internal.spring.candidacy.StandbyRecords.State;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.spring.node.Standby;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries out each request for a standby on a thread of its own, so that its writes have no fencing token. Thread-safe. */
public final class StandbyRequests implements Standby {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration WORK_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration POLL = Duration.ofMillis(20);

    /** In database mode, each process has a new pid. A node can also be absent for a moment, so few records are left alone. */
    private static final int MAX_RECORDS = 100;

    private static final Executor THREADS =
            task -> Daemons.thread("omnipaxos-standby", task).start();

    private final StandbyRecords records;
    private final NodeDirectory directory;
    private final Supplier<@Nullable OmniPaxosNode> node;

    public StandbyRequests(StandbyRecords records, NodeDirectory directory, Supplier<@Nullable OmniPaxosNode> node) {
        this.records = records;
        this.directory = directory;
        this.node = node;
    }

    @Override
    public long ownPid() {
        return directory.self().pid();
    }

    @Override
    public CompletableFuture<Boolean> begin(long pid) {
        return CompletableFuture.supplyAsync(
                () -> {
                    long start = System.nanoTime();
                    readLog(pid);
                    if (state(pid) == null) {
                        request(pid);
                    }
                    if (!await(() -> state(pid) != State.REQUESTED, System.nanoTime(), RESPONSE_TIMEOUT)) {
                        throw withdraw(pid, "does not respond, and may be down");
                    }
                    await(() -> state(pid) != State.WORKING, start, WORK_TIMEOUT);
                    if (state(pid) == null) {
                        throw refusal(pid, "was resumed or restarted meanwhile");
                    }
                    return state(pid) == State.IDLE;
                },
                THREADS);
    }

    private void request(long pid) {
        String lastCandidate = "is the last candidate. Resume or start another node first";
        if (directory.incarnation(pid) == 0) {
            throw refusal(pid, "has not responded since this node started");
        }
        // A node that was just resumed has yet to announce that it is a candidate.
        await(
                () -> hasOtherCandidate(pid)
                        || othersWithoutStandby(pid).findAny().isEmpty(),
                System.nanoTime(),
                RESPONSE_TIMEOUT);
        if (!hasOtherCandidate(pid)) {
            throw refusal(pid, lastCandidate);
        }
        if (records.pids().size() >= MAX_RECORDS) {
            List<String> members = members().stream().map(String::valueOf).toList();
            records.pids().stream().filter(other -> !members.contains(other)).forEach(records.stored()::remove);
        }
        records.request(pid);
        // Of two simultaneous requests, the later one sees the record of the other.
        if (!hasOtherCandidate(pid)) {
            throw withdraw(pid, lastCandidate);
        }
    }

    private boolean hasOtherCandidate(long pid) {
        return othersWithoutStandby(pid).anyMatch(other -> !directory.isLastChoice(other));
    }

    private Stream<Long> othersWithoutStandby(long pid) {
        OmniPaxosNode present = node.get();
        List<Long> running = new ArrayList<>();
        if (present != null) {
            running.add(ownPid());
            present.status().peers().stream()
                    .filter(NodeStatus.PeerStatus::reachable)
                    .forEach(peer -> running.add(peer.pid()));
        }
        return running.stream().filter(other -> other != pid && state(other) == null);
    }

    @Override
    public CompletableFuture<Void> resume(long pid) {
        return CompletableFuture.runAsync(
                () -> {
                    readLog(pid);
                    if (state(pid) != null) {
                        records.stored().remove(Long.toString(pid));
                        // A script may transfer the leadership to it next.
                        await(() -> !directory.isLastChoice(pid), System.nanoTime(), RESPONSE_TIMEOUT);
                    }
                },
                THREADS);
    }

    @Override
    public List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        for (long pid : members()) {
            Entry entry = records.of(pid);
            if (entry != null && entry.state() != State.REQUESTED) {
                nodes.add(new Node(pid, Instant.ofEpochMilli(entry.sinceMillis()), entry.state() == State.IDLE));
            }
        }
        return nodes;
    }

    private void readLog(long pid) {
        try {
            records.stored().get(Long.toString(pid));
        } catch (AppendException failure) {
            // Its message names the map.
            String cause =
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage();
            throw new AppendException(
                    failure.outcome(), "the standby cannot be changed while the log is unavailable: " + cause);
        }
        if (!members().contains(pid)) {
            throw new IllegalArgumentException("node " + pid + " is not a member. The members are " + members());
        }
    }

    private List<Long> members() {
        return directory.members().stream().map(member -> member.pid()).toList();
    }

    private @Nullable State state(long pid) {
        Entry entry = records.of(pid);
        return entry == null ? null : entry.state();
    }

    private IllegalStateException withdraw(long pid, String reason) {
        records.stored().remove(Long.toString(pid));
        return refusal(pid, reason);
    }

    private IllegalStateException refusal(long pid, String reason) {
        return new IllegalStateException("node " + directory.label(pid) + " " + reason);
    }

    private static boolean await(BooleanSupplier condition, long startNanos, Duration timeout) {
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos >= timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }
}
