package io.omnipaxos.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean only while this node holds the lease of the leader; a planned change of leader waits for it.
 * Within it {@link io.omnipaxos.leadership.Leadership#fencingToken()} answers the token to send along with every write.
 *
 * <p>On a class or an interface it covers the public and package-visible methods, but no callbacks of leadership, of
 * MVC ({@code @ExceptionHandler}, {@code @ModelAttribute}, {@code @InitBinder}) or of the container, and not
 * {@code close()}. On a method it wins over the one of the class.
 *
 * <p>A {@link java.util.concurrent.CompletionStage} that is returned counts as running until it completes. A method that
 * returns {@code Mono} or {@code Flux} is admitted and invoked at each subscription. Like a {@code suspend} function, it counts
 * as running until it completes or is cancelled.
 *
 * <p>{@code @Async} methods and tasks of Spring's executors inherit the token, see {@link io.omnipaxos.leadership.WorkContext}.
 *
 * <p>It works through the bean's proxy. What a proxy cannot serve fails at start-up; a call of a method to another one
 * of the same object does not pass the proxy and is not guarded.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface LeaderOnly {

    /** What happens to a call on a node that does not lead. */
    Otherwise otherwise() default Otherwise.AUTO;

    /**
     * The {@linkplain io.omnipaxos.leadership.Leaderships named leadership} that the method requires, or empty for the
     * cluster's leader. May contain <code>${...}</code> placeholders. The name is declared at startup.
     *
     * <p>An annotation on a method replaces that of its class. If the class has a name, the method must state one too.
     */
    String name() default "";

    /**
     * For a {@code @Scheduled} method, the name of its run record. Defaults to the bean's name, a dot and the method's name. Set it
     * to keep the record when you rename either. May be a placeholder.
     */
    String job() default "";

    /** For a cron schedule, whether the latest missed time is run once, however late. */
    boolean catchUp() default false;

    /**
     * For a {@code @Scheduled} method, whether a run that was interrupted by a crash or the end of the leadership is started again
     * with the same scheduled time, at most twice. The method must be idempotent, or {@link #fenced} and {@code @Transactional}.
     */
    boolean rerunInterrupted() default false;

    /**
     * For a {@code @Scheduled} method, how long a run may take, such as {@code 30m} or {@code PT30M}. May be a placeholder. Defaults
     * to the timeout of the class, and then to {@code omnipaxos.scheduling.timeout}. {@code 0} means no timeout.
     *
     * <p>At the timeout, the run is interrupted or cancelled, and recorded as timed out. If it still runs after the drain timeout,
     * its leadership continues with a higher token, so that fencing refuses the run's writes, and the schedule continues.
     */
    String timeout() default "";

    /**
     * Whether the method's JDBC and JPA transactions are fenced: none commits once a later leader has begun a fenced transaction,
     * and the caller gets a {@link StaleTokenException} instead. The own transaction of a {@code @Scheduled @Transactional} method
     * also commits at most once for each scheduled time. Needs the table {@code omnipaxos_fence}.
     *
     * <p>If a class is fenced, so are its methods with an annotation of their own. {@code omnipaxos.fencing.all-methods} fences all.
     */
    boolean fenced() default false;

    /** What happens to a call on a node that does not lead. */
    enum Otherwise {
        /**
         * {@link #SKIP} for what every node begins by itself: methods with {@code @Scheduled}, runners, Quartz
         * jobs, and listeners to the events of Spring's life cycle and of leadership. {@link #REJECT} for everything else,
         * listeners to events of the application included, as those are published on one node only.
         *
         * <p>A direct call of a {@code @Scheduled} method is skipped with a warning, or rejected if the method returns a value.
         * The call of its timer is skipped with any value of this attribute.
         */
        AUTO,

        /** Nothing happens. For {@code void} methods that nobody waits for; a {@code Mono} or {@code Flux} is empty. */
        SKIP,

        /**
         * Throws {@link io.omnipaxos.leadership.NotLeaderException}, which Spring MVC and WebFlux answer with status 503
         * and the leader's address.
         */
        REJECT,

        /**
         * Tells the client to send its request again to the leader, with status 307. For handler methods of Spring MVC
         * only. Decided before the arguments are resolved; without a known leader as {@link #REJECT}.
         *
         * <p>On a controller class, methods that handle no requests are {@link #REJECT}ed.
         */
        REDIRECT,

        /**
         * Passes the request on to the leader and its answer back, both as streams. For handler methods of Spring MVC
         * only, but not for forms and multipart requests, which are answered with status 415 elsewhere. Decided before
         * the arguments are resolved; without a known leader as {@link #REJECT}.
         *
         * <p>On a controller class, methods that handle no requests are {@link #REJECT}ed.
         */
        FORWARD
    }
}
