package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** Finds the jobs of an application context. */
public final class ContextJobs {

    private ContextJobs() {}

    /** Returns null if the context keeps no run records, or has a mock in place of {@link ScheduledJobs}. */
    public static @Nullable NodeJobs in(BeanFactory beans) {
        ScheduledJobs facade = beans.getBeanProvider(ScheduledJobs.class).getIfAvailable();
        return facade == null ? null : facade.node();
    }
}
