package io.omnipaxos.service.job;

/**
 * The progress of one schedule of a job.
 *
 * @param key the schedule as text; a changed schedule has another key
 * @param cron whether it has fixed times, each of which starts at most once; otherwise it has a period
 * @param cursor for cron, the time up to which everything has run or was passed over; for a period, when the next run is due
 * @param deferredUntil until when a leader could not start a due time; the grace period counts from then
 * @param started empty for a period
 */
public record ScheduleRecord(String key, boolean cron, long cursor, long deferredUntil, StartedTimes started) {

    /**
     * For the library only.
     *
     * @hidden
     */
    public ScheduleRecord movedTo(long next, StartedTimes nextStarted) {
        return new ScheduleRecord(key, cron, next, deferredUntil, nextStarted);
    }
}
