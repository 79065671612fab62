package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.service.job.JobService;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes a leader of another application by its jobs: it has some, but none of this node's. Used by the ticking thread only. */
public final class ForeignLeaderWatch {

    private static final Logger LOGGER = LoggerFactory.getLogger(ForeignLeaderWatch.class);

    public static final int TICKS_PER_CHECK = 100;

    /** A minute, for a deployment that replaces all jobs. */
    private static final int CHECKS_UNTIL_WARNING = 6;

    private long checks;

    public void check(Map<String, Job> declared, Set<String> known, JobService records) {
        long token = Math.max(1, records.leaderToken());
        List<String> ofLeader = known.stream()
                .filter(name -> records.outline(name).turn().token() == token)
                .toList();
        List<String> own = declared.values().stream()
                .filter(job -> !job.policy().named() && job.hasTimer())
                .map(Job::name)
                .toList();
        boolean differs = !own.isEmpty() && !ofLeader.isEmpty() && Collections.disjoint(declared.keySet(), ofLeader);
        checks = differs ? checks + 1 : 0;
        if (checks == CHECKS_UNTIL_WARNING) {
            LOGGER.warn(
                    "The jobs {} do not run, because the leader has only other jobs: {}. Only if it is another application in the same"
                            + " database, " + Problems.SEPARATE_APPLICATIONS,
                    own,
                    ofLeader);
        }
    }
}
