package io.omnipaxos.spring.scheduling;

import java.time.Instant;
import java.util.List;

/**
 * The cron times of a job that failed, timed out, were interrupted or were missed, and have neither succeeded in a rerun nor been
 * dismissed.
 *
 * @param times the requested part of them, by name and then oldest first
 * @param count the number of all of them
 * @param dropped how many more were removed to bound the list, since all times were last dismissed
 */
public record UnfinishedTimes(List<Time> times, long count, long dropped) {

    /**
     * One unfinished time.
     *
     * @param name of the job, or {@code job/key}
     * @param reason {@code FAILED}, {@code TIMED_OUT}, {@code INTERRUPTED} or {@code MISSED}
     * @param rerunning whether a rerun is waiting or in progress
     */
    public record Time(String name, Instant scheduledTime, JobProblem.Reason reason, boolean rerunning) {}
}
