package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.operations.overview.NamePages;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;

/**
 * Adds details about names and locks that are unavailable. It leaves the status alone: the node may still lead and
 * serve requests.
 */
final class CoordinationHealth {

    private static final int LISTED_NAMES = 20;

    private final @Nullable Coordinator coordinator;
    private final @Nullable NamePages names;

    CoordinationHealth(@Nullable Coordinator coordinator) {
        this.coordinator = coordinator;
        this.names = coordinator == null ? null : new NamePages(coordinator.leaderships());
    }

    void check(Health.Builder report) {
        if (coordinator == null || names == null) {
            return;
        }
        String problem = coordinator.status().problem();
        if (problem != null) {
            report.withDetail("session", problem);
        }
        List<String> vacant = names.vacant().stream().limit(LISTED_NAMES).toList();
        if (!vacant.isEmpty()) {
            report.withDetail("vacantNames", vacant);
        }
    }
}
