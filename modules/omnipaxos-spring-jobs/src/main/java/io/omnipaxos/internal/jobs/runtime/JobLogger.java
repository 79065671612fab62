package io.omnipaxos.internal.jobs.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of all jobs. It has the name of the public facade, by which applications set its level. */
public final class JobLogger {

    public static final Logger LOGGER = LoggerFactory.getLogger("io.omnipaxos.spring.scheduling.ScheduledJobs");

    private JobLogger() {}
}
