package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.internal.support.concurrent.MemoryRetry;

/** The parts of a {@link LocalLeadership} during one start of its node. */
record Started(
        LeadershipContext context,
        Grantor grantor,
        Admissions admissions,
        CallbackQueue callbacks,
        HandoverRequests requests,
        LeadershipLog log,
        MemoryRetry releaseFailure) {}
