package io.omnipaxos.internal.tenure;

import io.omnipaxos.internal.admission.Admissions;
import io.omnipaxos.internal.concurrent.MemoryRetry;

/** The parts of a {@link LocalLeadership} during one start of its node. */
record Started(
        LeadershipContext context,
        Grantor grantor,
        Admissions admissions,
        CallbackQueue callbacks,
        HandoverRequests requests,
        LeadershipLog log,
        MemoryRetry releaseFailure) {}
