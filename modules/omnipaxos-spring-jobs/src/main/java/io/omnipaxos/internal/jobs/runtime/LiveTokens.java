package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.spring.names.LeadershipResolver;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a token in a job's record still belongs to the cluster's leader or to the holder of a name. Tokens and records come
 * from the same log, so this node has seen every token that a record has. Thread-safe.
 */
final class LiveTokens {

    /** A cluster without candidates keeps its last token. A node that has just started may not know the leader yet. */
    private static final long VACANT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LeadershipResolver leaderships;
    private final JobService records;
    private final LongSupplier nanos;
    private volatile @Nullable Long vacantSince;

    LiveTokens(LeadershipResolver leaderships, JobService records, LongSupplier nanos) {
        this.nanos = nanos;
        this.leaderships = leaderships;
        this.records = records;
    }

    /** @param holders the nodes that can have the token; a name and the cluster's leader can have the same number */
    boolean isLive(long token, LongPredicate holders) {
        if (token == records.leaderToken() && hasLeader(holders)) {
            return true;
        }
        Leaderships named = leaderships.named().get();
        if (named instanceof DynamicNames names) {
            return names.isLive(token, holders);
        }
        for (NameStatus name : named.status()) {
            Long holder = name.holder();
            if (holder != null && name.fencingToken() == token && holders.test(holder)) {
                return true;
            }
        }
        return false;
    }

    /** Called with each tick. */
    void observe() {
        Leadership cluster = leaderships.cluster().get();
        if (cluster.leader().isPresent() || cluster.leaseRemaining().isPresent()) {
            vacantSince = null;
        } else if (vacantSince == null) {
            vacantSince = nanos.getAsLong();
        }
    }

    private boolean hasLeader(LongPredicate holders) {
        Long since = vacantSince;
        return leaderships
                .cluster()
                .get()
                .leader()
                .map(leader -> holders.test(leader.pid()))
                .orElse(since == null || nanos.getAsLong() - since < VACANT_NANOS);
    }
}
