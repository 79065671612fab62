/**
 * The decisions about one job, as a state machine without Spring, clocks, locks, threads or a logger.
 * {@link io.omnipaxos.internal.jobs.engine.JobMachine} is the place to start reading. Times are milliseconds since the epoch.
 *
 * <h2>Clocks</h2>
 *
 * <p>Clocks decide when a time is due, but not whether it runs again: a successor with a slower clock waits for the
 * next time. After a clock was far ahead, the job continues with the present and logs a warning. Times that ran under
 * the wrong clock are not run again. Beyond 10,000 times, the count of one gap is an estimate.
 *
 * <h2>Cost</h2>
 *
 * <p>A run costs two log writes, or three with {@code fixedDelay}. It is claimed when its thread is free. Only a job that
 * reruns interrupted runs is also claimed ahead of its thread. A claim that gets no thread within two seconds is returned.
 */
@NullMarked
package io.omnipaxos.internal.jobs.engine;

import org.jspecify.annotations.NullMarked;
