package io.omnipaxos.spring.scheduling;

/** A deliberate defect of the job engine: a class, a part of it, and what that becomes. The number is a seed that finds it. */
enum JobMutation {
    SLOW_WRITES_PASS_OVER_EVERY_TIME(
            15, "JobPlanner", "!(awaitsClaim && yieldsToClaim(timer, record, schedule, adjustment))", "true"),
    NEW_SCHEDULE_OF_A_KEY_OVERLAPS_THE_OLD(43, "JobPlanner", "policy.isKey() && !runs.isIdle()", "false"),
    ABANDONED_RUN_KEEPS_ITS_TOKEN(
            5, "JobTimeouts", "if (allowsRun()) {\n            tenure.retire(run.token());", "if (allowsRun()) {"),
    RUN_BEGINS_WITHOUT_ITS_TOKEN(0, "RunStarter", "tenure.admits(run.token())", "true"),
    LATE_RATE_LOSES_PERIODS(19, "PeriodicSchedule", " || now - time >= millis(period)", ""),
    RATE_DRIFTS(3, "PeriodicSchedule", "(keepsPhase ? time : now)", "now"),
    DELAY_COUNTS_FROM_THE_START(3, "PeriodicSchedule", "fixedDelay && isEarly", "false"),
    TIMES_OF_A_PAUSE_RUN(9, "CronSchedule", "if (time <= pausedUntil)", "if (false)"),
    TIMES_NEVER_EXPIRE(
            0, "CronSchedule", "waitingSince(time, record, situation) < until - situation.gracePeriod()", "false"),
    SHARED_TIME_STARTS_TWICE(0, "CronSchedule", "context.shared().get().hasStarted(time)", "false"),
    INSTANT_STARTS_EARLY(
            11, "InstantSchedule", "nextTime(record) > situation.now()", "nextTime(record) > situation.now() + 30_000"),
    REQUESTED_RUN_OVERLAPS(
            6, "JobPlanner", "timer == timers.getFirst() && runs.isIdle()", "timer == timers.getFirst()"),
    CLAIM_AHEAD_OF_THE_THREAD(
            5, "JobTimer", "return phase == Phase.READY || phase == Phase.AHEAD;", "return hasThread() || isQueued();"),
    UNKNOWN_CLAIM_IS_KEPT(
            25,
            "RunStarter",
            "if (result == JobInput.Written.UNKNOWN) {\n            giveBack(run);",
            "if (result == JobInput.Written.UNKNOWN) {\n            refused(run);"),
    SHORT_PERIOD_RUNS_IN_A_PAUSE(13, "RunStarter", "!record.paused() && ", ""),
    RESULT_IS_NOT_WRITTEN_AGAIN(18, "JobRuns", "isOwnRun && result != JobInput.Written.UNKNOWN", "isOwnRun"),
    RETURNED_CLAIM_KEEPS_ITS_ADMISSION(
            25,
            "JobRuns",
            "unstarted.remove(0);\n        step.change(run, Effect.Action.RELEASE);",
            "unstarted.remove(0);"),
    FAILURE_WITHOUT_A_LEASE_IS_FINAL(7, "JobRuns", "isUndisturbed(run) ?", "true ?"),
    TIMEOUT_IS_LATE(5, "JobTimeouts", ".compareTo(timeout) >= 0", ".compareTo(timeout.multipliedBy(2)) >= 0"),
    SUCCESSOR_DOES_NOT_WAIT_FOR_A_SILENT_NODE(
            32,
            "AwaitedRuns",
            "(policy.waitForUnfinished() && now < deadline(run)) || ",
            "!policy.waitForUnfinished() && "),
    SUCCESSOR_DOES_NOT_WAIT_FOR_A_PAUSED_NODE(23, "AwaitedRuns", " || mayBePaused(run, now)", ""),
    NO_SIGNS_OF_LIFE(16, "AwaitedRuns", "step.emit(new Effect.Announce(JobCommand.Start.signOfLife(run)));", ""),
    LOWER_TOKEN_ADOPTS(28, "JobAdoption", "return needsHigherToken(record) || ", "return "),
    FAILOVER_IS_NO_GAP(0, "JobLeadership", "if (begins || (admitting && !watched)) {", "if (false) {"),
    SLOW_WRITES_HOLD_BACK_A_RESULT(768, "JobMachine", "runs.commandsBeforeResult() > 2L * timers.size() + 1", "false"),
    LEADER_SLEEPS_PAST_A_TIME(
            0,
            "JobSleep",
            "due > tenure.now() ? Math.min(due, latest)",
            "due > tenure.now() ? Math.min(due + 3000, latest)"),
    HANDOVER_WAITS_FOR_A_QUEUED_CALL(61, "JobRuns", "step.change(run, Effect.Action.WITHDRAW_QUEUED);", ""),
    SHORT_PERIOD_GOES_BEFORE_A_REQUEST(44, "RunStarter", "!yields && ", ""),
    DORMANT_KEY_FORGETS_ITS_SEQUENCE(3, "JobWriter", "past.sequence = sequence;", ""),
    PAUSE_OF_THE_PROCESS_IS_NO_GAP(54, "JobLeadership", "gapEnd = clockGap.end();", ""),
    CANCELLATION_DOES_NOT_END_A_WAIT(104, "AwaitedRuns", "|| run.cancelRequested()", ""),
    OUTAGE_COUNTS_AS_SILENCE(76, "AwaitedRuns", "available ? silentIntervals + 1 : 0", "silentIntervals + 1"),
    FAILURE_IN_AN_OUTAGE_IS_NOT_RERUN(221, "JobRuns", " && !rerunInterrupted", ""),
    DORMANT_KEY_FORGETS_ITS_LAST_RUN(59, "JobTimer", "past.scheduledUntil = scheduledUntil;", ""),
    OVERDUE_WITHOUT_A_LEADER_IS_SILENT(
            0,
            "OverdueRule",
            "tenure.isDraining() || timers.isEmpty()",
            "leader == null || tenure.isDraining() || timers.isEmpty()");

    final long seed;
    final EngineChange change;

    JobMutation(long seed, String type, String right, String wrong) {
        this.seed = seed;
        this.change = new EngineChange(type, right, wrong);
    }
}
