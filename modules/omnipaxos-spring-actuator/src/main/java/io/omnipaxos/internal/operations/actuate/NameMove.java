package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.operations.actuate.NodeDescription.LeaderDescription;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.spring.actuate.ActionDescription;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An operator's request to move a named leadership away from this node. It never declares a name. */
record NameMove(long pid, Leaderships leaderships, AdvertisedUrls urls, String name) {

    private static final int LISTED_NAMES = 20;

    /**
     * @param from the node that must hold the name, or null for any
     * @param successor null for any other candidate
     */
    CompletableFuture<ActionDescription> begin(String action, @Nullable Long from, @Nullable Long successor)
            throws ActionRefusedException {
        List<Long> others = status().candidates().stream()
                .filter(candidate -> candidate != pid)
                .toList();
        Leadership leadership = requireHeld(from);
        if (others.isEmpty()) {
            throw new ActionRefusedException(409, "no other node is a candidate for " + shown());
        }
        if (successor != null && !others.contains(successor)) {
            throw new ActionRefusedException(
                    409, "node " + successor + " cannot take over " + shown() + "; the other candidates are " + others);
        }
        return (successor == null ? leadership.resign() : leadership.transferTo(successor))
                .thenApply(moved -> moved
                        ? ActionDescription.done(action, "node " + pid + " has released " + shown())
                        : ActionDescription.refused(
                                action,
                                shown() + " was not moved: this node lost it meanwhile, or no candidate was left",
                                null));
    }

    private NameStatus status() throws ActionRefusedException {
        List<NameStatus> all = leaderships.status();
        return all.stream()
                .filter(status -> status.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ActionRefusedException(
                        400,
                        "no node has declared " + shown() + "; names are case-sensitive, and include "
                                + all.stream()
                                        .map(NameStatus::name)
                                        .limit(LISTED_NAMES)
                                        .toList()));
    }

    private Leadership requireHeld(@Nullable Long from) throws ActionRefusedException {
        Leadership held = leaderships
                .find(name)
                .filter(named -> LeadershipView.of(named).admitsWork())
                .orElse(null);
        if (held != null && (from == null || from == pid)) {
            return held;
        }
        Leader holder = leaderships.leader(name).orElse(null);
        if (holder == null) {
            throw new ActionRefusedException(503, "no holder of " + shown() + " is known; try again later");
        }
        if (from != null && from != holder.pid()) {
            throw new ActionRefusedException(
                    409,
                    "node " + holder.pid() + " holds " + shown() + " now, not node " + from + "; nothing was changed");
        }
        LeaderDescription described = LeaderDescription.of(holder, urls);
        String at = described == null || described.url() == null ? "" : " at " + described.url();
        throw new ActionRefusedException(
                409, "node " + pid + " does not hold " + shown() + "; ask node " + holder.pid() + at, described);
    }

    private String shown() {
        return "'" + ActionParameters.shortened(name) + "'";
    }
}
