package io.omnipaxos.spring.guard;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.propagation.WorkContextElement;
import java.util.Objects;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.ThreadContextElement;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/** Changes the coroutine context of a suspending call. Loaded only if such a call happens. */
final class Continuations {

    private Continuations() {}

    /** Spring AOP starts the function in the context of its last argument. */
    static MethodInvocation in(WorkContext work, CallChain chain, ProxyMethodInvocation invocation) {
        @Nullable Object[] arguments = invocation.getArguments().clone();
        Continuation<?> caller = (Continuation<?>) Objects.requireNonNull(arguments[arguments.length - 1]);
        arguments[arguments.length - 1] = new InContext(
                caller, caller.getContext().plus(new WorkContextElement(work)).plus(new ChainElement(chain)));
        return invocation.invocableClone(arguments);
    }

    /** Lets a coroutine make blocking reentrant calls on any dispatcher. */
    private static final class ChainElement extends AbstractCoroutineContextElement
            implements ThreadContextElement<Admission.Scope> {

        private static final CoroutineContext.Key<ChainElement> KEY = new CoroutineContext.Key<>() {};

        private final CallChain chain;

        ChainElement(CallChain chain) {
            super(KEY);
            this.chain = chain;
        }

        @Override
        public Admission.Scope updateThreadContext(CoroutineContext context) {
            return chain.bind();
        }

        @Override
        public void restoreThreadContext(CoroutineContext context, Admission.Scope scope) {
            scope.close();
        }
    }

    private record InContext(Continuation<?> caller, CoroutineContext context) implements Continuation<Object> {

        @Override
        public CoroutineContext getContext() {
            return context;
        }

        @Override
        public void resumeWith(Object result) {
            caller.resumeWith(result);
        }
    }
}
