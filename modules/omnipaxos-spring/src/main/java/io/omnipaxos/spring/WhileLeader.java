package io.omnipaxos.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs the method on its own thread for as long as this node leads.
 *
 * <pre>{@code
 * @WhileLeader
 * void consume() {
 *     while (!Thread.currentThread().isInterrupted()) {
 *         payments.bookNext(); // a @LeaderOnly method of another bean
 *     }
 * }
 * }</pre>
 *
 * <p>The task starts after the {@link OnLeaderElected} methods of its leadership. It is leader-only work, so it has the fencing token.
 * Its thread is interrupted when the leadership ends or is suspended. In a handover, it first finishes its open transaction or
 * leader-only call. The successor waits for the method to return, up to the drain timeout. A process never starts the task again
 * before its previous call has returned.
 *
 * <p>If the method returns or throws while this node leads, it is restarted after a delay that doubles from half a second to ten
 * seconds. A task that keeps failing or ignores its interrupt is reported in the health details, the meters and the endpoint.
 *
 * <p>The method may be a suspending function, or return a {@code Flow}, a {@code Flux} or a {@code Mono}. Such a task is cancelled
 * instead of interrupted. A coroutine runs on {@code Dispatchers.IO}, and counts as running until it has completed. A {@code Flux} or a
 * {@code Mono} counts as stopped as soon as it is cancelled.
 *
 * <p>Any other method must return {@code void}. It must belong to a singleton, and may take a {@link io.omnipaxos.leadership.Leadership} and a
 * {@link io.omnipaxos.leadership.Tenure}, in any order. It cannot be transactional: give each unit of work its own transaction.
 *
 * <p>It cannot be asynchronous or scheduled either, and cannot have another annotation of this package. Its bean is created at startup even
 * if it is lazy.
 *
 * <h2>Units of work</h2>
 *
 * <p>A unit is the open transaction, {@link LeaderOnly} call or {@code Leadership.run}. Take, process and acknowledge a message in one
 * {@link LeaderOnly} method, give its wait a timeout, and let the loop check its interrupt before it takes a message. A handover then
 * neither loses nor repeats a message, also with the parallel workers of a suspending or reactive task. A unit has nearly the drain
 * timeout. The manual's page on the life cycle has the rules.
 *
 * <p>Put the cleanup into a {@code finally} block, and call {@code Thread.interrupted()} there before it blocks. It can still write a
 * checkpoint to a replicated map. In a coroutine, wrap other steps that belong together in {@code withContext(NonCancellable)}.
 *
 * <h2>Tasks that fail or do not stop</h2>
 *
 * <p>A task is identified by its bean and method, as in {@code outboxRelay.relay}. After three failures in a row, it is in the health
 * detail {@code failingTasks} and has the problem {@code TASK_FAILING}. That ends, and the restart delay is reset, after a minute without a
 * failure. The node keeps the leadership meanwhile.
 *
 * <p>A task that still runs three seconds after the loss of the lease or the end of a handover is in {@code stuckTasks}, and has the
 * problem {@code TASK_STUCK}. It is interrupted again every second, and the log shows its stack. Its node is then the last choice for that
 * leadership, so restart it. A read from a socket ignores interrupts; give it a timeout, or close the socket in an {@link OnLeaderRevoked}
 * method with {@code stopsWork}.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface WhileLeader {

    /**
     * The {@linkplain io.omnipaxos.leadership.Leaderships named leadership} under which the task runs, or empty for the cluster's
     * leadership. May contain <code>${...}</code> placeholders. Tasks with different names are spread over the nodes.
     */
    String name() default "";

    /**
     * Whether the fencing of the task's transactions is {@linkplain LeaderOnly#fenced() strict}. Reactive transactions
     * cannot be fenced, so startup then fails for a suspending or reactive task if the application has a {@code ReactiveTransactionManager}.
     */
    boolean fenced() default false;
}
