package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each cause of overdue keys once for their keyed job, until none of its keys is overdue. Used by the ticking thread only. */
final class OverdueKeys {

    private static final Logger LOGGER = LoggerFactory.getLogger(OverdueKeys.class);

    private final Map<String, Episode> episodes = new HashMap<>();

    private static final class Episode {

        final Set<String> keys = new HashSet<>();
        final Set<Reason> seen = EnumSet.noneOf(Reason.class);
        final Map<Reason, JobProblem> unlogged = new EnumMap<>(Reason.class);
    }

    /** @param name of the key's record */
    void add(String name, JobProblem problem) {
        Episode episode = episodes.computeIfAbsent(KeyNames.jobOf(name), job -> new Episode());
        episode.keys.add(name);
        if (episode.seen.add(problem.reason())) {
            episode.unlogged.put(problem.reason(), problem);
        }
    }

    void remove(String name) {
        Episode episode = episodes.get(KeyNames.jobOf(name));
        if (episode != null) {
            episode.keys.remove(name);
        }
    }

    /** Logs what has changed since the last call. */
    void log() {
        episodes.forEach((job, episode) -> {
            // The message can name running keys, which are users' text.
            episode.unlogged.forEach((reason, problem) -> LOGGER.warn(
                    "The job {} has {} overdue key(s), one of them since {} ({}): {}",
                    job,
                    episode.keys.size(),
                    problem.since(),
                    reason,
                    KeyText.printable(problem.message())));
            episode.unlogged.clear();
            if (episode.keys.isEmpty()) {
                LOGGER.info("The job {} no longer has overdue keys", job);
            }
        });
        episodes.values().removeIf(episode -> episode.keys.isEmpty());
    }
}
