package io.omnipaxos.internal.jobs.shedlock;

import java.lang.reflect.Method;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/** The properties of {@link ShedLockAdoption}, which are needed before any bean is created. Does not need ShedLock's classes. */
public final class AdoptionSettings {

    public static final String ENABLED = "omnipaxos.scheduling.adopt-shedlock";

    static final String ROLLOUT_COMPLETE = "omnipaxos.scheduling.shedlock-rollout-complete";

    private static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    /** The source that {@code @SpringBootTest} adds. */
    private static final String TEST_PROPERTIES = "Inlined Test Properties";

    private AdoptionSettings() {}

    /** A test must ask for it itself. Its cached contexts share a database, and would run each other's jobs. */
    public static boolean isEnabled(Environment environment) {
        PropertySource<?> ofTest = environment instanceof ConfigurableEnvironment configurable
                ? configurable.getPropertySources().get(TEST_PROPERTIES)
                : null;
        return isSet(
                ofTest == null ? Binder.get(environment) : new Binder(ConfigurationPropertySources.from(ofTest)),
                ENABLED);
    }

    static boolean isRolloutComplete(Environment environment) {
        return isSet(Binder.get(environment), ROLLOUT_COMPLETE);
    }

    private static boolean isSet(Binder binder, String property) {
        return binder.bind(property, Boolean.class).orElseGet(() -> false);
    }

    public static boolean hasSchedulerLock(Method method) {
        return schedulerLock(method).isPresent();
    }

    static MergedAnnotation<?> schedulerLock(Method method) {
        return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .get(SCHEDULER_LOCK);
    }
}
