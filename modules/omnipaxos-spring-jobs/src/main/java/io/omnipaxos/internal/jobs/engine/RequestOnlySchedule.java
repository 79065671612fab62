package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import org.jspecify.annotations.Nullable;

/** A schedule that is left to Spring's timer, as under the test kit. It is never due, so its job starts only requested runs. */
public record RequestOnlySchedule(String key) implements Schedule {

    /** A key that is switched off. */
    public static final Schedule OFF = new RequestOnlySchedule("off");

    @Override
    public boolean isRecorded() {
        return false;
    }

    @Override
    public Declared declare(JobRecord job, Origin origin, Situation situation) {
        return new Declared(key, false, NEVER, false);
    }

    @Override
    public long nextTime(ScheduleRecord record) {
        return NEVER;
    }

    @Override
    public long firedAt(long now) {
        return now;
    }

    @Override
    public @Nullable Adjustment adjustment(ScheduleRecord record, Situation situation, Context context) {
        return null;
    }

    @Override
    public @Nullable Due due(JobRecord job, ScheduleRecord record, Situation situation) {
        return null;
    }
}
