package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.coordination.locks.LockRelease;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.service.session.LockTable.Request;
import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import io.omnipaxos.internal.service.session.SessionCommand.RevokeLock;
import io.omnipaxos.internal.service.session.SessionCommand.UpdateLock;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The lock calls of one process. Each command must follow from a call, and each result from a log entry of that call's request.
 * That entry lies between the call and its result, which makes the calls linearizable.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class LockCalls {

    /** Timers run on clocks that drift by up to this share. */
    private static final double DRIFT = 0.2;

    private final SessionWorkload run;
    private final SessionClient client;

    /** By the time that they ask to keep the key until, which is unique and so identifies a call in its commands. */
    private final Map<Long, Call> calls = new LinkedHashMap<>();

    private final Map<Request, Call> requests = new HashMap<>();
    private final List<CompletableFuture<LockRelease>> forced = new ArrayList<>();

    /** Times are true time, except for {@link #invokedNanos} and {@link #keepUntil} on the clocks of the process. */
    private static final class Call {
        String key;
        long invoked;
        long invokedNanos;
        long timeout;
        long keepUntil;
        CompletableFuture<Optional<FencedLock>> result;

        @Nullable
        Request request;

        int sent;
        int pending;
        boolean withdrawn;
        boolean denied;

        @Nullable
        FencedLock lock;

        long releasedFrom = Long.MAX_VALUE;
        long releasedBy = Long.MAX_VALUE;

        @Nullable
        CompletableFuture<Boolean> released;

        @Override
        public String toString() {
            return "the call for " + key + " at " + invoked / 1_000_000 + " ms with " + request;
        }
    }

    LockCalls(SessionWorkload run, SessionClient client) {
        this.run = run;
        this.client = client;
    }

    void acquire(String key) {
        Call call = new Call();
        call.key = key;
        call.invoked = run.now();
        call.invokedNanos = client.host.nanos();
        call.timeout = run.oneIn(3) ? 0 : run.random.nextLong(4 * run.unitNanos);
        call.keepUntil = run.oneIn(4) ? soon() : 1;
        while (calls.putIfAbsent(call.keepUntil, call) != null) {
            call.keepUntil++;
        }
        call.result = client.coordinator
                .locks()
                .acquire(key, Duration.ofNanos(call.timeout), Instant.ofEpochMilli(call.keepUntil));
        if (run.oneIn(6)) {
            client.within(run.unitNanos >> run.random.nextInt(8), () -> call.result.cancel(false));
        }
        call.result.whenComplete((lock, failure) -> {
            if (failure != null) {
                run.check(
                        failure instanceof LockException || failure instanceof CancellationException,
                        "%s fails with %s",
                        call,
                        failure);
            } else if (lock.isPresent()) {
                hold(call, lock.get());
            } else {
                run.check(run.denied.contains(call.request), "a free lock was refused: %s", call);
                run.check(mayHaveTimedOut(call), "%s is refused before its timeout", call);
            }
        });
    }

    /** Acts as an operator, who releases a lock some time after listing it. */
    void releaseByForce(String key) {
        long token = client.coordinator.listLocks(key, "", 1).stream()
                .filter(lock -> lock.token() != null && !run.oneIn(3))
                .mapToLong(LockStatus::token)
                .sum();
        client.within(run.unitNanos / 4, () -> {
            var result =
                    client.coordinator.releaseLock(key, token, Duration.ofNanos(run.random.nextLong(run.unitNanos)));
            forced.add(result);
            result.whenComplete((release, failure) -> {
                if (failure == null) {
                    checkForced(release, token);
                } else {
                    run.check(failure instanceof AppendException, "a forced release fails with %s", failure);
                }
            });
        });
    }

    private void checkForced(LockRelease release, long expected) {
        boolean pending = release.outcome() == LockRelease.Outcome.PENDING;
        if (pending || release.outcome() == LockRelease.Outcome.RELEASED) {
            long token = release.lock().token() == null ? 0 : release.lock().token();
            run.check(expected == 0 || expected == token, "%s is not the acquisition with token %s", release, expected);
            run.check(
                    pending ? run.revoked.contains(token) : !client.model().isAssigned(token),
                    "the log does not have %s",
                    release);
        }
    }

    /** Unlike the lock's own method, it does not end a suspended lock. */
    private static boolean isHeld(FencedLock lock) {
        return lock.leaseState() == LeaseState.HELD;
    }

    /** Asks as an application does, for which a lock that is not held is lost for good. */
    private void ask(Call call, FencedLock lock) {
        call.denied |= !lock.isHeld();
    }

    private boolean isRevoked(FencedLock lock) {
        return run.revoked.contains(lock.fencingToken());
    }

    private long soon() {
        return Math.max(1, client.host.now().wallMillis() + run.random.nextLong(3 * run.unitNanos) / 1_000_000);
    }

    private boolean mayHaveTimedOut(Call call) {
        return run.now() - call.invoked >= call.timeout * (1 - DRIFT);
    }

    private void hold(Call call, FencedLock lock) {
        call.lock = lock;
        long token = lock.fencingToken();
        run.check(call.request.equals(run.grantedTo.get(token)), "the log did not grant %s to %s", lock, call);
        client.granted(new SessionWorkload.Holding(call.key, call.request.session(), token, () -> isHeld(lock)));
        FencedWrites.Grant grant = new FencedWrites.Grant(token, lock::bind, () -> isHeld(lock));
        client.writes.remember(grant);
        long span = run.oneIn(5) ? 5 * run.unitNanos : run.unitNanos / 2;
        client.within(2 * span, () -> client.writes.write(grant));
        if (run.oneIn(3)) {
            client.within(span, () -> ask(call, lock));
        }
        if (run.oneIn(5)) {
            client.within(span, () -> keep(call, lock));
        }
        for (int delays = run.oneIn(5) ? 2 : 0; delays > 0; delays--) {
            client.within(span / 4, () -> releaseAfter(call, lock, run.random.nextLong(span)));
        }
        client.within(span, () -> release(call, lock));
    }

    private void keep(Call call, FencedLock lock) {
        long time = run.oneIn(3) ? 0 : soon();
        boolean held = lock.leaseState() != LeaseState.ENDED;
        boolean mayBeReleased = call.released != null || run.now() >= call.releasedFrom;
        if (!held && mayBeReleased) {
            return;
        }
        call.keepUntil = time;
        int sent = call.sent;
        CompletableFuture<Boolean> result = lock.keepUntil(Instant.ofEpochMilli(time));
        run.check(held == (call.sent > sent), "%s sends a change only while it is held", lock);
        result.thenAccept(kept -> {
            SessionModel.Lock state = client.model().locks.get(call.key);
            run.check(
                    !kept || (state != null && state.token() == lock.fencingToken() && state.keepUntil() == time),
                    "%s is reported as kept until %s, but the table has %s",
                    lock,
                    time,
                    state);
        });
    }

    private void releaseAfter(Call call, FencedLock lock, long nanos) {
        if (lock.releaseAfter(Duration.ofNanos(nanos))) {
            call.releasedFrom = run.now() + (long) (nanos * (1 - DRIFT));
            call.releasedBy = run.now() + (long) (nanos * (1 + DRIFT));
        } else if (call.denied) {
            call.releasedFrom = Math.min(call.releasedFrom, run.now() + (long) (nanos * (1 - DRIFT)));
        }
    }

    private void release(Call call, FencedLock lock) {
        if (call.releasedBy != Long.MAX_VALUE && isHeld(lock)) {
            // The delay that was set releases it.
            client.after(run.unitNanos, () -> release(call, lock));
            return;
        }
        boolean lost = call.releasedFrom > run.now() && !isHeld(lock);
        call.releasedFrom = 0;
        call.released = lock.release();
        run.check(!isHeld(lock), "%s is held after its release", lock);
        call.released.thenAccept(committed -> run.check(
                !committed || !(lost || client.model().isAssigned(lock.fencingToken())),
                "the release of %s is reported as committed",
                lock));
    }

    /** Checks a command against its call, and returns what to run once it has an outcome. */
    Runnable sending(UpdateLock update) {
        Request request = new Request(update.session(), update.request());
        boolean acquires = update.action() == LockAction.TRY || update.action() == LockAction.WAIT;
        Call call = acquires ? calls.get(update.keepUntilMillis()) : requests.get(request);
        if (call == null || !call.key.equals(update.key())) {
            run.check(false, "no call asked for %s", update);
            return () -> {};
        }
        if (acquires) {
            run.check(requests.computeIfAbsent(request, first -> call) == call, "two calls share %s", request);
            run.check(
                    call.request == null || call.request.session() < request.session() || call.request.equals(request),
                    "%s loses its place in the queue",
                    call);
            run.check(call.result == null || !call.result.isDone(), "%s is sent after its end", call);
            call.request = request;
            call.withdrawn = false;
        }
        switch (update.action()) {
            case TRY, CANCEL -> run.check(mayHaveTimedOut(call), "%s does not wait until its timeout", call);
            case WAIT -> run.check(call.timeout > 0, "%s waits without a timeout", call);
            case KEEP -> run.check(update.keepUntilMillis() == call.keepUntil, "%s has another time", update);
            case RELEASE -> checkRelease(call, update);
        }
        call.sent++;
        call.pending++;
        return () -> call.pending--;
    }

    private void checkRelease(Call call, UpdateLock update) {
        call.withdrawn = true;
        FencedLock lock = call.lock;
        if (lock == null) {
            run.check(update.keepUntilMillis() == 0, "%s keeps a key that its caller never held", update);
        } else if (isRevoked(lock)) {
            run.check(!isHeld(lock), "%s is released while in use", lock);
        } else if (client.model().isAssigned(lock.fencingToken())) {
            run.check(!isHeld(lock) && run.now() >= call.releasedFrom, "%s is released while in use", lock);
            run.check(update.keepUntilMillis() == call.keepUntil, "%s does not keep until %s", update, call.keepUntil);
        }
    }

    /** Without an operator, a process frees only its own acquisitions: after their release and their time, or if no caller got them. */
    void checkRevocation(RevokeLock revoke) {
        boolean isDue = calls.values().stream()
                .filter(call -> call.lock != null && call.lock.fencingToken() == revoke.token())
                .findAny()
                .map(call -> run.now() >= call.releasedFrom
                        && (revoke.wallMillis() >= call.keepUntil || isRevoked(call.lock)))
                .orElse(calls.containsKey(revoke.keepUntilMillis()));
        run.check(isDue || !forced.stream().allMatch(CompletableFuture::isDone), "nobody asked for %s", revoke);
    }

    void closing(long session) {
        requests.forEach((request, call) -> call.withdrawn |= request.session() == session);
    }

    /** A node that stops in order leaves no request in a queue. */
    void checkWithdrawn(long session) {
        client.model()
                .locks
                .values()
                .forEach(lock -> lock.waiters().keySet().forEach(waiter -> {
                    Call call = requests.get(waiter);
                    run.check(
                            call == null || call.withdrawn || call.result.isDone() || waiter.session() != session,
                            "%s stays in the queue after the shutdown",
                            call);
                }));
    }

    boolean haveEnded() {
        return forced.stream().allMatch(CompletableFuture::isDone)
                && calls.values().stream()
                        .allMatch(call -> call.result.isDone() && (call.lock == null || isDone(call.released)));
    }

    private static boolean isDone(@Nullable CompletableFuture<?> future) {
        return future != null && future.isDone();
    }

    /** Adds what the process has to do next without waiting for the log. */
    void addTasks(List<String> tasks) {
        long session = client.session();
        long opening = client.node
                .settings()
                .appendTimeout()
                .plus(client.node.settings().electionTimeout())
                .toNanos();
        for (Call call : calls.values()) {
            run.check(!call.denied || !isHeld(call.lock), "%s is held after it was reported as lost", call.lock);
            boolean queued = call.request != null && call.request.session() == session;
            long limit = queued ? call.timeout : Math.max(call.timeout, opening);
            if (!call.result.isDone() && call.pending == 0 && client.host.nanos() - call.invokedNanos > limit) {
                tasks.add("end " + call + " after " + call.sent + " commands");
            } else if (call.lock != null && run.now() > call.releasedBy && isHeld(call.lock)) {
                tasks.add("release " + call.lock + " after its delay");
            } else if (call.lock != null
                    && queued
                    && !call.denied
                    && run.now() < call.releasedFrom
                    && !isHeld(call.lock)
                    && !isRevoked(call.lock)) {
                tasks.add("hold " + call.lock + " although its session lasts");
            }
        }
        client.model().locks.values().forEach(lock -> {
            Call call = requests.get(lock.holder());
            if (call != null && lock.holder().session() == session && call.pending == 0) {
                if (call.lock == null
                        || (!isHeld(call.lock) && (!call.denied || call.released != null))
                        || lock.revoked()) {
                    tasks.add("hand over or release the lock of " + call + " after " + call.sent + " commands");
                }
            }
        });
    }
}
