/**
 * Makes jobs of methods that have only {@code @Scheduled} and ShedLock's {@code @SchedulerLock}. Every replica still calls such a method on
 * its own timer, and ShedLock still decides whether it runs. The job records the run that wins. Other calls of the method are not affected.
 * {@link io.omnipaxos.internal.jobs.shedlock.ShedLockAdoption} is the place to start reading.
 *
 * <p>The job's leader adds late and requested runs. The lock's row keeps a late run from repeating that of a replica without the job.
 */
@NullMarked
package io.omnipaxos.internal.jobs.shedlock;

import org.jspecify.annotations.NullMarked;
