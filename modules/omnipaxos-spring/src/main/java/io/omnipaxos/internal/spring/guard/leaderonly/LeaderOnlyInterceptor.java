package io.omnipaxos.internal.spring.guard.leaderonly;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.checks.Guard;
import io.omnipaxos.internal.spring.checks.LeaderOnlyMethod;
import io.omnipaxos.internal.spring.guard.common.GuardedCall;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.MethodEntry;
import io.omnipaxos.internal.spring.guard.common.ReactiveCall;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls.Outcome;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyRefusals.Reason;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyRefusals.Refusal;
import io.omnipaxos.internal.spring.names.LeadershipResolver;
import io.omnipaxos.internal.spring.timers.TimerCalls;
import io.omnipaxos.internal.spring.timers.Timers;
import io.omnipaxos.internal.spring.work.Preparations;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/** Admits a call of a leader-only method, waits for the elected callbacks, and proceeds. Any other call is skipped or rejected. */
public final class LeaderOnlyInterceptor implements MethodInterceptor {

    /** Whether an invocation, or a copy of it, has reached the method. */
    private static final String CALLED = LeaderOnlyInterceptor.class.getName() + ".called";

    private static final String EARLIER_LEADERSHIP = "the work belongs to an earlier leadership";

    private final LeaderOnlyRules rules;
    private final LeadershipResolver leaderships;
    private final UnaryOperator<String> placeholders;
    private final Supplier<LeaderOnlyCalls> calls;
    private final Supplier<CallFencing> fencing;
    private final Supplier<Timers> timers;
    private final JobCalls jobCalls = new JobCalls();
    private final LeaderOnlyEntry entry;
    private final LeaderOnlyRefusals refusals;

    public LeaderOnlyInterceptor(
            LeaderOnlyRules rules,
            LeadershipResolver leaderships,
            UnaryOperator<String> placeholders,
            Supplier<LeaderOnlyCalls> calls,
            Supplier<CallFencing> fencing,
            Supplier<Timers> timers,
            Supplier<Preparations> preparations) {
        this.rules = rules;
        this.leaderships = leaderships;
        this.placeholders = placeholders;
        this.calls = calls;
        this.fencing = fencing;
        this.timers = timers;

        this.entry = new LeaderOnlyEntry(leaderships, preparations);
        this.refusals = new LeaderOnlyRefusals(calls);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        return guard(invocation, false);
    }

    /**
     * The guard next to the method. What lies between the two may call the method again, as {@code @Retryable} of Spring
     * Retry does, and another node may lead by then: each further call is checked like the first.
     */
    public MethodInterceptor ofFurtherCalls() {
        return invocation -> invocation instanceof ProxyMethodInvocation ofProxy
                        && ofProxy.getUserAttribute(CALLED) instanceof AtomicBoolean called
                        && called.getAndSet(true)
                ? guard(invocation, true)
                : invocation.proceed();
    }

    private @Nullable Object guard(MethodInvocation invocation, boolean retry) throws Throwable {
        LeaderOnlyMethod method = Objects.requireNonNull(rules.of(invocation).find(invocation.getMethod()));
        LeaderOnlyCall call = new LeaderOnlyCall(invocation, method, placeholders.apply(method.name()));
        if (call.isBlocking()
                && !method.scheduled()
                && CallObserver.CURRENT.get() instanceof JobRun run
                && run.isAwaited()) {
            long token = leaderships.get(call.name()).findFencingToken().orElse(0);
            if (fencing.get().isPartOfAwaitedRun(invocation, token)) {
                return invocation.proceed();
            }
        }
        if (call.isBlocking()) {
            AdmittedCall admitted = begin(call, retry);
            return admitted == null ? skippedResult(invocation.getMethod()) : proceed(call, admitted);
        }
        if (method.scheduled()) {
            TimerCalls.remember(invocation);
        }
        return new ReactiveCall((ProxyMethodInvocation) invocation, method.execution(), () -> subscribe(call, retry))
                .result();
    }

    /** Each subscription to the result of a reactive or suspending method is a call of its own. */
    private CompletableFuture<@Nullable GuardedCall> subscribe(LeaderOnlyCall call, boolean retry) {
        AdmittedCall admitted = begin(call, retry);
        if (admitted == null) {
            return CompletableFuture.<@Nullable GuardedCall>completedFuture(null);
        }
        return admitted.enterAfter(
                entry.afterCallbacks(call, admitted.admission()),
                fencing.get()
                        .ofAdmission(
                                FencedMethod.of(call.invocation()),
                                call.name(),
                                leaderships.get(call.name()),
                                admitted.admission().fencingToken(),
                                admitted.run()));
    }

    /** Returns null if the call is skipped, and throws if it is rejected. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable AdmittedCall begin(LeaderOnlyCall call, boolean retry) {
        MethodInvocation invocation = call.invocation();
        if (!retry && invocation instanceof ProxyMethodInvocation ofProxy) {
            ofProxy.setUserAttribute(CALLED, new AtomicBoolean());
        }
        CallObserver observer = CallObserver.of(invocation.getMethod(), retry);
        if (!retry && observer instanceof JobRun run) {
            MethodEntry.reportTo(run.progress(), Guard.LEADER_ONLY, invocation);
        }
        boolean takesTurn = call.method().takesTurns() && !retry;
        AdmittedCall admitted = null;
        try {
            boolean skipped = isMuted(call) || (takesTurn && observer == CallObserver.NONE && jobCalls.isSkipped(call));
            admitted = skipped ? null : admitAndWait(call, observer, takesTurn);
        } catch (Refusal refusal) {
            refusals.skipOrReject(call, refusal);
        } finally {
            if (admitted == null) {
                observer.refused();
            }
        }
        return admitted;
    }

    private AdmittedCall admitAndWait(LeaderOnlyCall call, CallObserver observer, boolean takesTurn) throws Refusal {
        Leadership current = leaderships.get(call.name());
        warnIfCalledByKey(call);
        Admission admission = entry.admit(call, current);
        JobCalls.Turn turn = takesTurn
                ? jobCalls.add(call, observer, () -> LeadershipView.of(current).admitsWork(admission.fencingToken()))
                : null;
        boolean proceeds = false;
        try {
            if (entry.isWorkOfEarlierLeadership(current, admission)) {
                throw new Refusal(Reason.EARLIER_TOKEN, EARLIER_LEADERSHIP);
            }
            if (call.isBlocking()) {
                entry.await(call, admission, turn);
            }
            if (!observer.admit()) {
                throw new Refusal(Reason.NOT_LEADER, EARLIER_LEADERSHIP);
            }
            calls.get().add(Outcome.RUN);
            proceeds = true;
            return new AdmittedCall(current, admission, observer, turn);
        } finally {
            if (!proceeds) {
                Optional.ofNullable(turn).ifPresent(JobCalls.Turn::end);
                admission.close();
            }
        }
    }

    private @Nullable Object proceed(LeaderOnlyCall call, AdmittedCall admitted) throws Throwable {
        return admitted.proceed(() -> {
            long token = admitted.admission().fencingToken();
            if (CallObserver.CURRENT.get() == null && call.method().scheduled()) {
                // Without a run record, the next leader's timer would repeat the work.
                AdmittedWork.currentDependsOnToken();
            }
            return fencing.get()
                    .proceedAsLeader(
                            call.invocation(), call.name(), leaderships.get(call.name()), token, admitted.run());
        });
    }

    /** A proxy refuses null for a primitive result, although a timer ignores it. */
    private static @Nullable Object skippedResult(Method method) {
        Class<?> type = method.getReturnType();
        return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
    }

    /** Warns even if the call is admitted, because a single node admits every call. */
    private void warnIfCalledByKey(LeaderOnlyCall call) {
        if (CallObserver.CURRENT.get() != null) {
            leaderships
                    .named()
                    .get()
                    .currentName()
                    .filter(KeyNames::isInternal)
                    .ifPresent(name -> refusals.warnOfCallByKey(call.describe(), KeyNames.placementOf(name)));
        }
    }

    /** A run of a job calls the same task as a timer, but has an observer, as does all that the job calls. */
    private boolean isMuted(LeaderOnlyCall call) {
        return CallObserver.CURRENT.get() == null
                && call.method().scheduled()
                && timers.get().areMuted()
                && TimerCalls.includes(call.invocation());
    }
}
