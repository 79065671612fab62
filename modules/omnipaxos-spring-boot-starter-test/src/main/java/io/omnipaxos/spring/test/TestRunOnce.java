package io.omnipaxos.spring.test;

import io.omnipaxos.internal.spring.once.RunOnceRecord;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.internal.spring.once.RunOnceRunner;

/**
 * Controls the ids of {@link io.omnipaxos.spring.RunOnce} work in a test with {@link AutoConfigureTestLeadership}. Each
 * test begins with the ids that were completed during context startup. Ids are given with their placeholders resolved.
 *
 * <p>To keep startup work from running, call {@link #markCompleted} in a {@code @Bean} method of a {@code @TestConfiguration}.
 */
public final class TestRunOnce {

    private final RunOnceRecords records;

    TestRunOnce(RunOnceRecords records) {
        this.records = records;
    }

    /** Completes an id as another node would, so that calls of its work do nothing. */
    public void markCompleted(String id) {
        RunOnceRunner.checkId(id);
        records.markCompleted(id);
    }

    /** Lets the next call run the work again. */
    public void forget(String id) {
        records.forget(id);
    }

    /** Returns whether the work has run and succeeded, and was not forgotten since. False for an id that was only marked. */
    public boolean hasRun(String id) {
        RunOnceRecord record = records.find(id);
        return record != null && record.isCompleted() && record.token() != 0;
    }

    /** Returns the key of an id's lock. With {@link TestLeadership#lockElsewhere}, another node seems to be running the work. */
    public String lockKey(String id) {
        return RunOnceRunner.lockKey(id);
    }
}
