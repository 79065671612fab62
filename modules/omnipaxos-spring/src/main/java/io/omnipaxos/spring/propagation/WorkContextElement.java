package io.omnipaxos.spring.propagation;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.ThreadContextElement;

/**
 * Passes fencing tokens to a coroutine and its children, on any dispatcher. A leader-only {@code suspend} function has this
 * element already. A blocking method adds it with {@code runBlocking(WorkContextElement())}.
 */
public final class WorkContextElement extends AbstractCoroutineContextElement
        implements ThreadContextElement<Admission.Scope> {

    private static final CoroutineContext.Key<WorkContextElement> KEY = new CoroutineContext.Key<>() {};

    private final WorkContext work;

    /** Creates an element with the context of the calling thread. */
    public WorkContextElement() {
        this(WorkContext.current());
    }

    /** Creates an element with the given context. */
    public WorkContextElement(WorkContext work) {
        super(KEY);
        this.work = work;
    }

    @Override
    public Admission.Scope updateThreadContext(CoroutineContext context) {
        return work.bind();
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, Admission.Scope scope) {
        scope.close();
    }
}
