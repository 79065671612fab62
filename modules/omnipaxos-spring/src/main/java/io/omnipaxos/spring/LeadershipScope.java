package io.omnipaxos.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;

/**
 * Gives a bean a new instance for each tenure of this node, so that caches, cursors and connections cannot leak from
 * one tenure into the next. The instance is created on first use. It is destroyed once the tenure has ended, the
 * {@link OnLeaderRevoked} callbacks have returned and the admitted work has finished, at the latest after the drain
 * timeout. An instance that is still being created at that point is not waited for: it is destroyed as soon as it is
 * complete, and its caller gets a {@link io.omnipaxos.leadership.NotLeaderException}.
 *
 * <p>Leader-only work and {@link OnLeaderElected} and {@link OnLeaderRevoked} callbacks get the instance of their own
 * tenure. Anywhere else, each call to the bean throws {@link io.omnipaxos.leadership.NotLeaderException}. Use
 * {@code @PostConstruct} and {@code @PreDestroy} methods for setup and cleanup.
 *
 * <p>Each named leadership has its own instance. Within nested leaderships, the innermost one applies.
 *
 * <p>The bean is injected as a proxy, so its class must not be final.
 *
 * <p>Because it is created on first use, inject it into a singleton that has the {@code @Scheduled} methods.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Scope(scopeName = "leadership", proxyMode = ScopedProxyMode.TARGET_CLASS)
public @interface LeadershipScope {}
