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
 * void relay() throws InterruptedException {
 *     while (!Thread.currentThread().isInterrupted()) {
 *         Message message = outbox.awaitOldest();
 *         publish(message);
 *         outbox.remove(message);
 *     }
 * }
 * }</pre>
 *
 * <p>The task starts after the {@link OnLeaderElected} methods of its own bean. It is leader-only work, so it has the fencing token.
 * Its thread is interrupted when the leadership ends or is suspended. In a handover, it first finishes its open transaction or
 * leader-only call, unless that is blocked for three seconds. The successor waits for the
 * method to return, up to the drain timeout. A process never starts the task again before its previous call has returned.
 *
 * <p>If the method returns or throws while this node leads, it is restarted after a delay that doubles from half a second to ten
 * seconds. A task that keeps failing or ignores its interrupt is reported in the health details, the meters and the endpoint.
 *
 * <p>The method may be a suspending function, or return a {@code Flow}, a {@code Flux} or a {@code Mono}. Such a task is cancelled
 * instead of interrupted, and a handover waits up to three seconds for its open transaction or leader-only call. A coroutine runs on
 * {@code Dispatchers.IO}, and counts as running until it has completed. A {@code Flux} or a {@code Mono} counts as stopped as soon as it
 * is cancelled.
 *
 * <p>Any other method must return {@code void}. It must belong to a singleton, and may take a {@link io.omnipaxos.leadership.Leadership} and a
 * {@link io.omnipaxos.leadership.Tenure}, in any order. It cannot be transactional: give each unit of work its own transaction.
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
     * Whether each JDBC or JPA transaction that the task begins is fenced, as with {@link LeaderOnly#fenced()}. Reactive transactions
     * cannot be fenced, so startup fails for a suspending or reactive task if the application has a {@code ReactiveTransactionManager}.
     */
    boolean fenced() default false;
}
