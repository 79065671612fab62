package org.quartz;

/** Stands for the one of the library, which is recognised by its name. */
public interface Job {
    void execute(JobExecutionContext context);
}
