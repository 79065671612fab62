package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.internal.spring.binding.PropertyText;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.WhileLeader;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** Revoking, draining and the hand-over itself all happen in one phase of the shutdown, for which Spring has a time limit. */
public final class ShutdownBudget {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownBudget.class);

    private static final String PHASE_TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";
    private static final Duration DEFAULT_PHASE_TIMEOUT = Duration.ofSeconds(30);

    /** The end of the phase that is kept for the release of the lease, before the process may be killed. */
    private static final Duration RELEASE_TIME = Duration.ofSeconds(2);

    private static final String DRAIN_TIMEOUT = "omnipaxos.handover.drain-timeout";
    private static final String REVOKE_TIMEOUT = "omnipaxos.callback.revoke-timeout";

    private static final String QUARTZ_WAITS = "spring.quartz.wait-for-jobs-to-complete-on-shutdown";
    private static final List<String> TERMINATION_PERIODS = List.of(
            "spring.task.scheduling.shutdown.await-termination-period",
            "spring.task.execution.shutdown.await-termination-period");

    private static final String OWN_BEANS = "omniPaxos";

    private ShutdownBudget() {}

    /** Fits the timeouts that are not set to the phase. Work then has nearly as long to finish as Spring gives other work. */
    public static NodeSettings fit(NodeSettings node, Duration takeover, Environment environment) {
        NodeSettings fitted = shorten(node, takeover, environment);
        Duration phase = phase(environment);
        Duration drain = phase.minus(takeover).minus(Collections.min(List.of(RELEASE_TIME, phase.dividedBy(10))));
        return isSet(DRAIN_TIMEOUT, environment) || drain.compareTo(fitted.drainTimeout()) <= 0
                ? fitted
                : fitted.toBuilder().shutdownDrainTimeout(drain).build();
    }

    /**
     * Shortens the defaults where the phase is short: an application that has set it must start with this library as it
     * does without. What somebody has set stays.
     */
    private static NodeSettings shorten(NodeSettings node, Duration takeover, Environment environment) {
        Duration phase = phase(environment);
        if (needed(node, takeover).compareTo(phase) <= 0) {
            return node;
        }
        boolean drainIsSet = isSet(DRAIN_TIMEOUT, environment);
        boolean revokeIsSet = isSet(REVOKE_TIMEOUT, environment);
        if (drainIsSet && revokeIsSet) {
            return node;
        }
        Duration left = phase.minus(takeover)
                .minus(drainIsSet ? node.drainTimeout() : Duration.ZERO)
                .minus(revokeIsSet ? node.revokeTimeout() : Duration.ZERO);
        Duration each = left.isNegative() ? Duration.ZERO : left.dividedBy(drainIsSet || revokeIsSet ? 1 : 2);
        return node.toBuilder()
                .drainTimeout(drainIsSet ? node.drainTimeout() : each)
                .revokeTimeout(revokeIsSet ? node.revokeTimeout() : each)
                .build();
    }

    /** Where both are zero already, there is nothing to lower. */
    public static Optional<StartupFault> fault(NodeSettings node, Duration takeover, Environment environment) {
        Duration phase = phase(environment);
        Duration needed = needed(node, takeover);
        boolean isLeast = node.drainTimeout().isZero() && node.revokeTimeout().isZero();
        return isLeast || needed.compareTo(phase) <= 0
                ? Optional.empty()
                : Optional.of(new StartupFault(
                        REVOKE_TIMEOUT + " (" + PropertyText.of(node.revokeTimeout()) + "), " + DRAIN_TIMEOUT + " ("
                                + PropertyText.of(node.drainTimeout()) + ") and "
                                + (takeover.equals(node.electionTimeout()) ? "one election timeout" : "the takeover")
                                + " ("
                                + PropertyText.of(takeover) + ") do not fit into " + PHASE_TIMEOUT + " ("
                                + PropertyText.of(phase) + "): leadership could not be handed over at shutdown",
                        "Lower the two, or set " + PHASE_TIMEOUT + " to at least " + (needed.toSeconds() + 1) + "s."));
    }

    /** Warns if the application has leader-only work, and gives its other jobs more time to finish than that work gets. */
    @SuppressWarnings("ReferenceEquality")
    public static void warn(NodeSettings node, ApplicationContext context) {
        List<String> longer = longerTimeouts(node, context.getEnvironment());
        if (!longer.isEmpty() && context instanceof ConfigurableApplicationContext own) {
            own.addApplicationListener(event -> {
                if (event instanceof ContextRefreshedEvent
                        && event.getSource() == own
                        && hasLeaderOnlyWork(own.getBeanFactory())) {
                    warnAboutInterruption(node, longer, own.getEnvironment());
                }
            });
        }
    }

    /** Returns the properties that give other jobs more time than the drain timeout. */
    private static List<String> longerTimeouts(NodeSettings node, Environment environment) {
        Binder binder = PropertyBinder.of(environment);
        List<String> longer = new ArrayList<>(TERMINATION_PERIODS);
        longer.removeIf(name ->
                binder.bind(name, Duration.class).orElse(Duration.ZERO).compareTo(node.shutdownDrainTimeout()) <= 0);
        if (!isSet(DRAIN_TIMEOUT, environment)) {
            Duration phase = phase(environment);
            if (node.drainTimeout().isZero()) {
                LOG.warn(
                        "{} ({}) leaves no time for leader-only work to finish in a handover. Raise it, or check its unit",
                        PHASE_TIMEOUT,
                        PropertyText.of(phase));
            }
            if (binder.bind(QUARTZ_WAITS, Boolean.class).orElse(false)) {
                longer.add(QUARTZ_WAITS);
            }
        }
        return longer;
    }

    /** Looks for annotated beans, and for beans of the application that use a leadership or keyed jobs directly. */
    private static boolean hasLeaderOnlyWork(ConfigurableListableBeanFactory beans) {
        Stream<String> users = Stream.of(Leadership.class, Leaderships.class, KeyedJobs.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .flatMap(name -> Stream.of(beans.getDependentBeans(name)));
        return users.anyMatch(name -> !name.startsWith(OWN_BEANS))
                || Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                        .filter(name -> !name.startsWith(OWN_BEANS))
                        .anyMatch(name -> hasLeadershipAnnotations(AutoProxyUtils.determineTargetClass(beans, name))
                                || beans.findAnnotationOnBean(name, LeaderLifecycle.class, false) != null);
    }

    /** Exclusive methods do not count, because no handover interrupts them. */
    private static boolean hasLeadershipAnnotations(@Nullable Class<?> type) {
        return type != null
                && OwnAnnotations.mayBeOn(type)
                && Stream.concat(Stream.of(type), Stream.of(ReflectionUtils.getAllDeclaredMethods(type)))
                        .map(element -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY))
                        .anyMatch(annotations -> Stream.of(
                                        LeaderOnly.class,
                                        OnLeaderElected.class,
                                        OnLeaderRevoked.class,
                                        OnLeaderChanged.class,
                                        WhileLeader.class)
                                .anyMatch(annotations::isPresent));
    }

    private static void warnAboutInterruption(NodeSettings node, List<String> longer, Environment environment) {
        LOG.warn(
                "At shutdown, leader-only work is interrupted after {}, although other jobs get more time ({})."
                        + " Raise {} to the time that leader-only work needs; the next leader waits for it",
                PropertyText.of(node.shutdownDrainTimeout()),
                String.join(", ", longer),
                isSet(DRAIN_TIMEOUT, environment) ? DRAIN_TIMEOUT : PHASE_TIMEOUT);
    }

    private static Duration needed(NodeSettings node, Duration takeover) {
        return node.revokeTimeout().plus(node.drainTimeout()).plus(takeover);
    }

    /** Returns how long Spring waits for one phase of the shutdown. */
    public static Duration phase(Environment environment) {
        return Binder.get(environment).bind(PHASE_TIMEOUT, Duration.class).orElse(DEFAULT_PHASE_TIMEOUT);
    }

    private static boolean isSet(String property, Environment environment) {
        return StringUtils.hasText(
                PropertyBinder.of(environment).bind(property, String.class).orElse(""));
    }
}
