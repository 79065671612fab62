package io.omnipaxos.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Calls the method when this node loses the leadership, once for each {@link OnLeaderElected} notification. During a
 * handover, the successor waits for the method to return, at most for {@code omnipaxos.callback.revoke-timeout}.
 *
 * <p>The method may take a {@link io.omnipaxos.leadership.Leadership} and the {@link io.omnipaxos.leadership.Tenure}
 * that ended, in any order. The other rules of {@link OnLeaderElected} apply.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface OnLeaderRevoked {

    /**
     * The {@linkplain io.omnipaxos.leadership.Leaderships named leadership} to be notified of, or empty for the cluster's
     * leader. May contain <code>${...}</code> placeholders. The name is declared at startup. Callbacks for one name run one
     * at a time; those for different names may run concurrently.
     */
    String name() default "";

    /**
     * Whether the method closes something that leader-only work uses. In a handover, it is then called after the running jobs, calls and
     * tasks have ended or the drain timeout has passed, and after the other revoked callbacks. All work of the leadership also waits for the
     * {@link OnLeaderElected} methods of this bean, even in a transaction or on a pool thread.
     * After a lost lease, the method is called without waiting for work.
     *
     * <p>By default, the method is called while that work is still running, so that it can tell the work to stop.
     *
     * @since 0.8.0
     */
    boolean usedByWork() default false;
}
