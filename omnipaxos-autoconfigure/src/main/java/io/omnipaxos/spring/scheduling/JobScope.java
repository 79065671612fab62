package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How the job of a key differs from that of an annotated method. A job calls this with its lock, so nothing here may block. */
interface JobScope {

    /** The scope of every annotated method. */
    final class Annotated implements JobScope {

        static final JobScope INSTANCE = new Annotated();

        private static final Logger LOGGER = LoggerFactory.getLogger(ScheduledJobs.class);

        private Annotated() {}

        @Override
        public Logger log() {
            return LOGGER;
        }
    }

    Logger log();

    default boolean isKey() {
        return false;
    }

    /** How many runs on the job's scheduler may be submitted or claimed before they begin. A crash interrupts those. */
    default int maxUnstarted() {
        return StartQueue.MAX_SUBMITTED;
    }

    /** Adds to the counts of the keyed job. */
    default void count(ScheduledJobs.Event event, long count) {}

    /** Returns the record as the job must see it, which is paused while the keyed job is. */
    default JobRecord view(JobRecord stored) {
        return stored;
    }

    /** When the latest pause of the keyed job ended. */
    default long pausedUntil() {
        return Schedule.LONG_AGO;
    }

    /** When any key of the keyed job last started a run before a time. */
    default long lastStartBefore(long time) {
        return Schedule.LONG_AGO;
    }

    /** Whether this node may adopt the record and start runs. */
    default boolean mayServe(JobRecord record) {
        return true;
    }

    /** Whether the leader must confirm the record regularly, because it would otherwise expire. */
    default boolean expires() {
        return true;
    }

    /** Returns a schedule as an adoption declares it. */
    default Declared declare(Declared schedule, JobRecord record, long now) {
        return schedule;
    }
}
