package io.omnipaxos.spring.scheduling;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@linkplain KeyedJobs keyed job} as one node sees them.
 *
 * @param keys how many are listed on this node or have a record
 * @param heldHere how many this node leads
 * @param running how many have a run in progress, on any node
 * @param failing how many have a latest run that failed, timed out or was interrupted
 * @param overdue how many have a reported delay
 * @param invalid how many cannot run because of their text or schedule
 * @param paused how many are paused, on their own or with the job
 * @param lastSuccess when the latest successful run of any key started
 * @param listedAt when this node last listed the keys successfully
 * @param listingError why this node cannot list the keys now
 */
public record KeySummary(
        int keys,
        int heldHere,
        int running,
        int failing,
        int overdue,
        int invalid,
        int paused,
        @Nullable Instant lastSuccess,
        @Nullable Instant listedAt,
        @Nullable String listingError) {}
