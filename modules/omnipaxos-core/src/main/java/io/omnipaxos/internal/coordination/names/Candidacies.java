package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.coordination.session.Placement;
import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.service.session.SessionCommand.Candidacy;
import io.omnipaxos.internal.support.keys.KeyNames;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides how much this node wants each name. Used under the monitor. */
final class Candidacies {

    private final Map<String, Placement> placements;
    private final Set<String> restricted = new HashSet<>();
    private final Set<String> withdrawn = new HashSet<>();
    private final Set<String> preferred = new HashSet<>();
    private final Set<String> idle = new HashSet<>();

    private @Nullable Attachment attachment;
    private Predicate<String> restriction = name -> true;
    private boolean stands;
    private Eligibility.ForNames assessed = Eligibility.ForNames.ELIGIBLE;
    private volatile boolean admitting;

    Candidacies(Map<String, Placement> placements) {
        this.placements = placements;
    }

    void attach(Attachment started) {
        attachment = started;
        admitting = true;
        stands = false;
        assessed = Eligibility.ForNames.ELIGIBLE;
    }

    void detach() {
        attachment = null;
    }

    void add(String name) {
        if (!restriction.test(name)) {
            restricted.add(name);
        }
    }

    void remove(String name) {
        restricted.remove(name);
    }

    /** Applies to the names that are added from now on, so the declared ones must be added again. */
    void restrictTo(Predicate<String> names) {
        restriction = names;
        restricted.clear();
    }

    void stand(boolean isCandidate) {
        stands = isCandidate;
    }

    void stopAdmitting() {
        admitting = false;
    }

    boolean isStopping() {
        return !admitting;
    }

    // Each of the following four returns whether it has changed anything.

    boolean setEligibility(Eligibility.ForNames latest) {
        boolean changes = !assessed.equals(latest);
        assessed = latest;
        return changes;
    }

    boolean setWithdrawn(String name, boolean isWithdrawn) {
        return isWithdrawn ? withdrawn.add(name) : withdrawn.remove(name);
    }

    boolean setIdle(String name, boolean isIdle) {
        return isIdle ? idle.add(name) : idle.remove(name);
    }

    boolean prefer(String name) {
        return preferred.add(name);
    }

    boolean isMember() {
        return attachment != null && attachment.log.isMember();
    }

    /** Returns whether this node keeps a name that it holds. */
    boolean keeps(String name) {
        if (!stands || !isMember() || restricted.contains(name) || withdrawn.contains(name)) {
            return false;
        }
        Set<Long> allowed = placement(name).allowedNodes();
        return allowed.isEmpty() || allowed.contains(pid());
    }

    /** @param held a node that is starting keeps such a name, because its runners may rely on that */
    Candidacy of(String name, boolean held) {
        if (!admitting || !keeps(name)) {
            return Candidacy.NONE;
        }
        // A key has no task, and is declared only once the application has started.
        boolean lastChoice = !KeyNames.isInternal(name)
                && ((assessed.starting() && !held) || assessed.stuck().contains(name));
        if (lastChoice || mustMove(name)) {
            return Candidacy.LAST_RESORT;
        }
        boolean isPreferred =
                preferred.contains(name) || placement(name).preferredNodes().contains(pid());
        return isPreferred ? Candidacy.PREFERRED : Candidacy.CANDIDATE;
    }

    /** Returns whether this node hands a name over to any ordinary candidate, without waiting for it to be idle. */
    boolean mustMove(String name) {
        return assessed.unhealthy() || idle.contains(name);
    }

    private Placement placement(String name) {
        return placements.isEmpty()
                ? Placement.ANY
                : placements.getOrDefault(KeyNames.placementOf(name), Placement.ANY);
    }

    private long pid() {
        return attachment == null ? 0 : attachment.node.pid();
    }
}
