package io.omnipaxos.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@link org.springframework.context.SmartLifecycle} bean only on the node that holds a leadership. The bean is started
 * when the node is elected, and stopped when the leadership is revoked. A planned change of leader waits for the stop, at most
 * for {@code omnipaxos.callback.revoke-timeout}.
 *
 * <p>Use it on the class of a singleton or on its {@code @Bean} method. The containers of {@link LeaderOnly} methods with
 * {@code @KafkaListener}, {@code @RabbitListener} or {@code @JmsListener} need no further annotation.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface LeaderLifecycle {

    /** The name of the leadership, or empty for the unnamed leadership. Supports {@code ${...}} placeholders. */
    String name() default "";
}
