package io.omnipaxos.internal.operations.dashboard;

import io.omnipaxos.internal.operations.actions.ActionRoute;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.dashboard.DashboardActions;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;

/** Passes the live view's actions to the endpoint. A bean exists only if the endpoint's write operations are permitted. */
@FunctionalInterface
public interface PageActions extends DashboardActions, ActionRoute {

    /** Blocks for as long as the endpoint does. The fields have the names of the endpoint's parameters. */
    ResponseEntity<ActionDescription> perform(String action, Map<String, String> fields);

    @Override
    default ResponseEntity<ActionDescription> act(String action, @Nullable String to) {
        return perform(action, to == null ? Map.of() : Map.of(action.endsWith("-job") ? "job" : "to", to));
    }
}
