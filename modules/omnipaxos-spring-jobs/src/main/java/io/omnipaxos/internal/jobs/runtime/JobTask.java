package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.TimerSpec;

/** One schedule of a job or a key: when it runs, what it calls, and on which threads. */
public record JobTask(TimerSpec spec, JobWork work, Launcher launcher) {}
