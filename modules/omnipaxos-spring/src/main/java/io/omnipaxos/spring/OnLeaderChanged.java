package io.omnipaxos.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Calls the method on every node whenever that node observes a different leader, or none. A bean that is created later
 * receives the latest change.
 *
 * <p>The method may take the {@link io.omnipaxos.leadership.LeaderChange} and a
 * {@link io.omnipaxos.leadership.Leadership}, in any order. The other rules of {@link OnLeaderElected} apply.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface OnLeaderChanged {

    /**
     * The {@linkplain io.omnipaxos.leadership.Leaderships named leadership} to be notified of, or empty for the cluster's
     * leader. May contain <code>${...}</code> placeholders. The name is declared at startup. Callbacks for one name run one
     * at a time; those for different names may run concurrently.
     */
    String name() default "";
}
